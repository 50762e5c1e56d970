import type { DefaultTheme } from 'vitepress';
import { protocols } from '../../harness/index.js';
import { titleOf, type Pages } from './documents.js';

/** Lists the pages by folder, in the order in which the README's table of documentation links to them. */
export function sidebars(pages: Pages): DefaultTheme.SidebarMulti {
  const readme = pages.get('overview.md')!;
  const position = (path: string): number => {
    const at = readme.indexOf(`(./${path})`, readme.indexOf('\n## Documentation'));
    return at === -1 ? readme.length : at;
  };
  const item = (path: string, text = titleOf(pages.get(path)!)): DefaultTheme.SidebarItem => ({
    text,
    link: `/${path.replace(/\.md$/, '.html')}`,
  });
  const itemsIn = (folder: string): DefaultTheme.SidebarItem[] =>
    [...pages.keys()]
      .filter((path) => path.slice(0, path.lastIndexOf('/') + 1) === folder && !path.endsWith('/index.md'))
      .sort((a, b) => position(a) - position(b))
      .map((path) => item(path));
  const api = itemsIn('docs/reference/api/');
  const isProtocol = ({ text }: DefaultTheme.SidebarItem): boolean => text!.startsWith('protocols/');
  return {
    '/protocols/': [
      { ...item('protocols/index.md'), items: protocols.map(({ name }) => item(`protocols/${name}/index.md`, name)) },
    ],
    '/docs/reference/api/': [
      { ...item('docs/reference/api/index.md'), items: api.filter((one) => !isProtocol(one)) },
      { text: 'Protocols', collapsed: true, items: api.filter(isProtocol) },
    ],
    '/': [
      { text: 'Start', items: [item('overview.md', 'Overview'), ...itemsIn('docs/')] },
      { text: 'Guides', items: itemsIn('docs/guides/') },
      { text: 'Reference', items: [...itemsIn('docs/reference/'), item('docs/reference/api/index.md')] },
      {
        text: 'Internals',
        items: [
          ...itemsIn('docs/internals/'),
          ...['CONTRIBUTING.md', 'bench/index.md', 'CHANGELOG.md'].map((path) => item(path)),
        ],
      },
    ],
  };
}
