// Lists the public members of the real classes, prototypes and modules that programs share.

const SHARED_MODULES = ['assert', 'events', 'stream'];
const STANDARD = /^(_|(length|name|prototype|constructor|arguments|caller)$|[A-Z\d_]+$)/;

module.exports = ({ globals, modules }) => {
  const roots = [
    ...globals.map((name) => [name, globalThis[name]]),
    ['Date', Date],
    ['Intl', Intl],
    ...SHARED_MODULES.map((name) => [name, require(name)]),
    ...Object.entries(modules).flatMap(([module, list]) => {
      const classes = list.split(/\s+/).filter((name) => /^[A-Z]\w*[a-z]|^(ECDH|URL)$/.test(name));
      return classes.map((name) => [`${module}.${name}`, require(module)[name]]);
    }),
  ];
  const seen = new Set([globalThis]);
  const lines = [];
  const visit = (path, owner) => {
    if (Object(owner) !== owner || seen.has(owner)) return;
    seen.add(owner);
    const names = Object.getOwnPropertyNames(owner).filter((name) => !STANDARD.test(name));
    if (names.length > 0) lines.push(`${path}: ${names.toSorted().join(' ')}`);
    for (const name of [...names.filter((one) => /^[A-Z]/.test(one)), 'prototype'])
      visit(`${path}.${name}`, Object.getOwnPropertyDescriptor(owner, name)?.value);
    const base = Object.getPrototypeOf(owner);
    if (!roots.some(([, root]) => root === base || root?.prototype === base)) visit(`the base of ${path}`, base);
  };
  for (const [path, owner] of roots) visit(path, owner);
  return lines.toSorted();
};
