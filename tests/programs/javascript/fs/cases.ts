/** The definitions that the body of every case can use. `attempt` prints a result, or the code of an error. */
export const PRELUDE = `
  const fs = require('node:fs');
  const fsp = require('node:fs/promises');
  const { once } = require('node:events');
  const { setTimeout: sleep } = require('node:timers/promises');
  const attempt = async (call, field = 'code') => {
    try { console.log(await call() ?? 'ok'); } catch (error) { console.log(error[field]); }
  };`;

/** Bodies of async functions, with the lines that they print on Node in an empty directory, as an ordinary user. */
export const CASES: Readonly<Record<string, readonly [body: string, printed: readonly string[]]>> = {
  'names the invalid argument and its value': [
    `await attempt(() => fs.renameSync('a', 1), 'message');
    await attempt(() => fs.close('3'), 'message');
    await attempt(() => fs.chownSync('a', 1, -2), 'message');
    await attempt(() => fs.mkdirSync('a', { recursive: 'yes' }), 'message');
    await attempt(() => fs.writeSync(1, Buffer.alloc(2), 0.5), 'message');
    try { fs.opendir('.'); } catch (error) { console.log(String(error).split(':')[0]); }`,
    [
      'The "newPath" argument must be of type string or an instance of Buffer or URL. Received type number (1)',
      `The "fd" argument must be of type number. Received type string ('3')`,
      'The value of "gid" is out of range. It must be >= -1 && <= 4294967295. Received -2',
      `The "options.recursive" property must be of type boolean. Received type string ('yes')`,
      'The value of "offset" is out of range. It must be an integer. Received 0.5',
      'TypeError [ERR_INVALID_ARG_TYPE]',
    ],
  ],
  'rejects invalid options': [
    `await attempt(() => fs.symlinkSync('a', 'b', 'folder'));
    await attempt(() => fs.writeFileSync('a', '', { flush: 1 }));
    await attempt(() => fs.readFile('a', { signal: 'stop' }, () => {}));
    await attempt(() => fs.writeSync(1, 'abc', 0, 'hex'));
    await attempt(() => fs.opendirSync('.', { bufferSize: 0 }));
    await attempt(() => fsp.lchmod('a', 0o600));`,
    [
      'ERR_FS_INVALID_SYMLINK_TYPE',
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_VALUE',
      'ERR_OUT_OF_RANGE',
      'ERR_METHOD_NOT_IMPLEMENTED',
    ],
  ],
  'checks the buffer and the position of a read': [
    `fs.writeFileSync('a', 'text');
    const handle = await fsp.open('a');
    for (const position of [1n, 2n ** 62n, 2n ** 63n, 0.5, '1'])
      await attempt(() => fs.readSync(handle.fd, Buffer.alloc(4), 0, 4, position));
    await attempt(() => fs.readSync(handle.fd, Buffer.alloc(0), 0, 1));
    await attempt(() => fs.readSync(handle.fd, Buffer.alloc(4), [0]));
    await attempt(() => fs.readSync(handle.fd, {}));
    await attempt(async () => (await handle.read(Buffer.alloc(4), 1)).bytesRead);
    await attempt(async () => (await handle.read(null, 0, 0, 0)).buffer.length);
    await handle.close();`,
    [
      '3',
      '0',
      'ERR_OUT_OF_RANGE',
      'ERR_OUT_OF_RANGE',
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_VALUE',
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_TYPE',
      '3',
      '16384',
    ],
  ],
  'stops a write that is aborted after it has begun': [
    `for (const write of [require('node:util').promisify(fs.writeFile), fsp.writeFile]) {
      const controller = new AbortController();
      process.nextTick(() => controller.abort());
      await attempt(() => write('a', 'text', { signal: controller.signal }));
    }`,
    ['ABORT_ERR', 'ABORT_ERR'],
  ],
  "enforces the owner's permissions": [
    `fs.writeFileSync('a', 'text', { mode: 0o444 });
    fs.mkdirSync('d', 0o500);
    fs.mkdirSync('e', 0o600);
    await attempt(() => fs.readFileSync('a', 'utf8'));
    await attempt(() => fs.copyFileSync(__filename, 'a'));
    await attempt(() => fs.accessSync('a', fs.constants.W_OK));
    await attempt(() => fs.renameSync('a', 'd/a'));
    await attempt(() => fs.statSync('e/a'));`,
    ['text', 'EACCES', 'EACCES', 'EACCES', 'EACCES'],
  ],
  'extends a file with a hole': [
    `fs.writeFileSync('a', 'x');
    const free = fs.statfsSync('.', { bigint: true }).bavail;
    fs.truncateSync('a', 2 ** 31);
    const bytes = Buffer.from('....');
    fs.readSync(fs.openSync('a'), bytes);
    console.log(bytes.toString('hex'), fs.statSync('a').size, fs.statSync('a').blocks, free > 0n);
    await attempt(() => fsp.readFile('a'));`,
    ['78000000 2147483648 8 true', 'ERR_FS_FILE_TOO_LARGE'],
  ],
  'keeps names that are not UTF-8': [
    `fs.mkdirSync('é😀');
    fs.writeFileSync(Buffer.concat([Buffer.from('é😀/'), Buffer.from('61ff80', 'hex')]), '');
    console.log(fs.readdirSync('é😀', 'hex')[0], fs.readdirSync('.', 'hex')[0]);`,
    ['61ff80 c3a9f09f9880'],
  ],
  'has the host name and the executable': [
    `const name = fs.readFileSync('/proc/sys/kernel/hostname', 'utf8');
    console.log(name === require('node:os').hostname() + '\\n', fs.statSync(process.execPath).isFile());`,
    ['true true'],
  ],
  'warns once about a template that is not portable': [
    `const names = [];
    process.on('warning', ({ name }) => names.push(name));
    process.stderr.write = () => true;
    for (const _ of [1, 2]) fs.rmdirSync(fs.mkdtempSync('X'));
    await sleep(10);
    console.log(names.join());`,
    ['Warning'],
  ],
  'lacks the features that Node has removed': [
    `const codeOf = (call) => { try { call(); } catch (error) { return error.code; } };
    console.log(codeOf(() => fs.rmdirSync(fs.mkdtempSync('a'), { recursive: true })));
    console.log(codeOf(() => fs.truncateSync(fs.openSync('a', 'w'))));
    console.log(fs.F_OK, fs.ReadStream.prototype.open, fs.readdirSync('.', { withFileTypes: true })[0].path);`,
    ['ERR_INVALID_ARG_VALUE', 'ERR_INVALID_ARG_TYPE', 'undefined undefined undefined'],
  ],
  'refuses synchronous calls on a busy directory handle': [
    `const dir = fs.opendirSync('.');
    const reading = dir.read();
    await attempt(() => dir.closeSync());
    await reading;
    await attempt(() => dir.read('callback'));
    await attempt(() => dir.closeSync());
    await attempt(() => new fs.Dir());`,
    ['ERR_DIR_CONCURRENT_OPERATION', 'ERR_INVALID_ARG_TYPE', 'ok', 'ERR_MISSING_ARGS'],
  ],
  'streams through the methods of a file handle, with inherited options': [
    `fs.writeFileSync('a', 'text');
    const handle = await fsp.open('a');
    await attempt(() => fs.createReadStream(null, { fd: handle, fs }));
    const { read } = handle;
    handle.read = (...args) => (console.log('read'), read.apply(handle, args));
    const options = Object.create({ fd: handle, start: 1, end: 2, encoding: 'utf8' });
    console.log(...await fs.createReadStream(null, options).toArray());`,
    ['ERR_METHOD_NOT_IMPLEMENTED', 'read', 'ex'],
  ],
  'copies trees': [
    `fs.mkdirSync('from/d', { recursive: true });
    for (const name of ['a', 'd/b', 'd/skipped']) fs.writeFileSync('from/' + name, name);
    fs.symlinkSync('a', 'from/link');
    fs.utimesSync('from/a', 1, 2);
    const filter = async (path) => !path.endsWith('skipped');
    await fsp.cp('from', 'x/to', { recursive: true, preserveTimestamps: true, verbatimSymlinks: true, filter });
    console.log(fs.readdirSync('x/to', { recursive: true }).sort().join());
    console.log(fs.readlinkSync('x/to/link'), fs.statSync('x/to/a').mtimeMs);
    await attempt(() => fs.cpSync('from', 'y'));
    await attempt(() => fs.cpSync('from', 'from/d/e', { recursive: true }));
    await attempt(() => fs.cpSync('from/a', 'x'));
    await attempt(() => fs.cpSync('from/a', 'x/to/a', { force: false, errorOnExist: true }));
    await attempt(() => fs.cpSync('from/a', 'y', { filter }));`,
    [
      'a,d,d/b,link',
      'a 2000',
      'ERR_FS_EISDIR',
      'ERR_FS_CP_EINVAL',
      'ERR_FS_CP_NON_DIR_TO_DIR',
      'ERR_FS_CP_EEXIST',
      'ERR_INVALID_RETURN_VALUE',
    ],
  ],
  'watches a directory': [
    `fs.mkdirSync('d');
    const watcher = fs.watch('.', (event, name) => console.log(event, name));
    fs.writeFileSync('a', '1');
    fs.appendFileSync('a', '2');
    fs.writeFileSync('d/unseen', '');
    fs.renameSync('a', 'b');
    await sleep(20);
    watcher.close();
    fs.unlinkSync('b');
    await once(watcher, 'close');
    await attempt(() => fs.watch('missing'));`,
    ['rename a', 'change a', 'rename a', 'rename b', 'ENOENT'],
  ],
  'loses sight of a watched file that is replaced': [
    `for (const name of ['config', 'new']) fs.writeFileSync(name, '');
    let count = 0;
    const watcher = fs.watch('config', () => count++);
    fs.renameSync('new', 'config');
    await sleep(20);
    const before = count;
    fs.writeFileSync('config', 'unseen');
    await sleep(20);
    console.log(before > 0, count - before);
    watcher.close();`,
    ['true 0'],
  ],
  'watches subdirectories until the signal is aborted': [
    `fs.mkdirSync('d');
    const controller = new AbortController();
    sleep(50).then(() => fs.mkdirSync('d/e'));
    await attempt(async () => {
      for await (const { eventType, filename } of fsp.watch('.', { recursive: true, signal: controller.signal })) {
        console.log(eventType, filename);
        controller.abort();
      }
    });`,
    ['rename d/e', 'ABORT_ERR'],
  ],
  'polls a file': [
    `const watcher = fs.watchFile('a', { interval: 5 }, (now, before) => console.log(before.size, now.size));
    fs.writeFileSync('new', 'text');
    for (const change of [() => fs.renameSync('new', 'a'), () => fs.unlinkSync('a'), () => fs.unwatchFile('a')]) {
      await once(watcher, 'change');
      change();
    }
    await once(watcher, 'stop');`,
    ['0 0', '0 4', '4 0'],
  ],
};
