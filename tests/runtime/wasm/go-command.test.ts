import { expect, test } from 'vitest';
import { goCommand } from '../../../runtime/wasm/go/go-command.js';
import { folderWith } from '../programs.js';

test.for([
  ['go run ./kv/*.go -load data/*.json', ['data/*.json']],
  ['./kv a?.txt -v', ['a?.txt']],
  ['go run ./kv -match "a*" -id $HOSTNAME', []],
] as const)('%s has the patterns %j', ([line, patterns]) => {
  const folder = folderWith({ 'go.mod': 'module a', 'kv/main.go': 'package main' });
  expect(goCommand(line, folder)?.patterns).toEqual(patterns);
});
