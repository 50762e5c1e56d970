/** Files that a user may open by mistake, by name. */
export const UNKNOWN_FILES: Readonly<Record<string, string | Uint8Array>> = {
  'package.json': '{\n  "name": "mine",\n  "type": "module"\n}\n',
  'picture.png': Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a),
  'README.md': '# Mine\n\n## Files\n\nA repro has the format splitbrain-repro.\n',
  'saved.html': '<!doctype html>\n<script id="run">{"repro":"splitbrain-repro"}</script>',
  'table.csv': 'ID,time\n1,2\n',
  'list.json': '[]',
  'empty.jsonl': '',
  'compose.yaml': 'services:\n  db:\n    image: postgres\n',
  'LICENSE.txt': 'MIT License\n',
};
