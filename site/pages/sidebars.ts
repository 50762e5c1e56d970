import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { protocols } from '../../harness/index.js';
import { titleOf, type Pages } from './documents.js';

function itemFor(path: string, text: string): DefaultTheme.SidebarItem {
  return { text, link: `/${path.replace(/\.md$/, '.html')}` };
}

/** Turns each section of docs/README.md into a group, with the link that starts each of its list items. */
function manualGroups(contents: string): DefaultTheme.SidebarItem[] {
  const [, ...sections] = contents.split(/^## /m);
  return sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: false,
    items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, text, link]) =>
      itemFor(posix.join('docs', link!), text!),
    ),
  }));
}

/** Returns the sidebars of the manual, the protocols and the API reference. */
export function sidebars(pages: Pages): DefaultTheme.SidebarMulti {
  const item = (path: string, text = titleOf(pages.get(path)!)): DefaultTheme.SidebarItem => itemFor(path, text);
  const api = [...pages.keys()]
    .filter((path) => path.startsWith('docs/reference/api/') && !path.endsWith('/index.md'))
    .map((path) => item(path));
  const isProtocol = ({ text }: DefaultTheme.SidebarItem): boolean => text!.startsWith('protocols/');
  return {
    '/protocols/': [
      { ...item('protocols/index.md'), items: protocols.map(({ name }) => item(`protocols/${name}/index.md`, name)) },
    ],
    '/docs/reference/api/': [
      { ...item('docs/reference/api/index.md'), items: api.filter((one) => !isProtocol(one)) },
      { text: 'Protocols', collapsed: true, items: api.filter(isProtocol) },
    ],
    '/': manualGroups(pages.get('docs/index.md')!),
  };
}
