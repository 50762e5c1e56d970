import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findRpcClient, goClientText } from '../../../../host/cli/init/cluster/go-client.js';
import { readGoDeclarations } from '../../../../host/cli/init/cluster/go-declarations.js';
import { packageIn } from '../../../../host/cli/init/cluster/member.js';
import { grpcMethods, netRpcMethods } from '../../../../host/cli/init/cluster/rpc-methods.js';
import { TypeCopies } from '../../../../host/cli/init/cluster/type-copies.js';
import { folderWith } from '../../../programs/programs.js';
import { BUILD_MS, lacksGo } from '../../../programs/wasm/probes.js';

function rpcClientFor(files: Record<string, string>, labels: string[] = []) {
  const root = packageIn(folderWith({ 'go.mod': 'module example.com/kv', ...files }));
  return findRpcClient(root, [root.folder], new Set(labels))!;
}

const clientFor = (files: Record<string, string>, labels?: string[]): string =>
  goClientText(rpcClientFor(files, labels), new Map([['n1', 7000]]));

const STORE = {
  'main.go': `package main
    import (
      "net/rpc"
      clock "time"
      w "example.com/kv/wire"
      "github.com/google/uuid"
    )
    const size = 4
    type Session struct{ Client, Seq int }
    type (
      PutArgs struct {
        *Session
        w.Header
        Key    string \`json:"key"\`
        TTL    clock.Duration
        Leader struct{ ID int }
        Sum    [size]byte
        Index  Index
        Done   chan bool
        ID     uuid.UUID
        Big    w.Packed
        hidden int
      }
      Index = map[string][]*Entry
      Entry struct{ Next *Entry; Value any }
    )
    type Result[T any] struct{ Value T; Header Header }
    type Header struct{ Local bool }
    type Store struct{}
    func (*Store) Put(
      args PutArgs, // the entry
      reply *Result[Entry],
    ) error { return nil }
    func (s Store) Wait(args *clock.Month, reply *struct{ Done bool }) (err error) { return }
    // func (s *Store) Removed(args *int, reply *int) error`,
  'wire/wire.go': `package wire
    type Header struct{ Term int }
    type Packed struct{ bits int }
    func (p Packed) GobEncode() ([]byte, error) { return nil, nil }`,
};

describe.skipIf(lacksGo)('the starter client in Go', { timeout: BUILD_MS }, () => {
  it('lists the methods of net/rpc that no peer has called first, and copies their types', () => {
    const source = `package main
      import ("net/rpc"; "example.com/kv/wire")
      func (n *Node) Vote(term int, granted *bool) error {}
      func (n *Node) Put(args *wire.PutArgs, reply *bool) error {}
      func start() { rpc.RegisterName("KV", node); rpc.HandleHTTP() }`;
    const wire = 'package wire\ntype PutArgs struct { Key, Value string; Tags []Tag; hidden int }\ntype Tag string';
    const text = clientFor({ 'node.go': source, 'wire/wire.go': wire }, ['KV.Vote']);
    expect(text).toMatch(/"KV\.Put", PutArgs\{Key: …[^]*"KV\.Vote", int\(…\)/);
    expect(text).toContain('rpc.DialHTTP(');
    expect(text).toContain('type PutArgs struct {\n\tKey, Value string\n\tTags       []Tag\n}\n\ntype Tag string');
  });

  it('names each field that it cannot copy', () => {
    const text = clientFor(STORE);
    expect(text).toContain('// ID is missing: github.com/google/uuid.UUID is not declared in this project');
    expect(text).toContain('// Big is missing: Packed needs its method GobEncode');
    expect(text).not.toMatch(/Removed|hidden|Done +chan/);
  });

  it('has types that compile, with every other field that gob sends', () => {
    const { imports, helpers } = rpcClientFor(STORE);
    const declarations = helpers.slice(helpers.indexOf('\ntype '));
    const folder = folderWith({ 'go.mod': 'module copies\ngo 1.21' });
    const uses = `var _ = PutArgs{Session: &Session{Seq: 1}, Header: Header{Term: 1}, Key: "", TTL: time.Second,
      Leader: struct{ ID int }{}, Sum: [4]byte{}, Index: map[string][]*Entry{"": {{Next: nil, Value: 1}}}}
      var _ = Result[Entry]{Header: Header2{Local: true}}`;
    expect(imports).toEqual(['"net/rpc"', '"time"']);
    writeFileSync(`${folder}/copies.go`, `package copies\nimport "time"\n${declarations}\n${uses}`);
    expect(execFileSync('go', ['build', '.'], { cwd: folder, encoding: 'utf8' })).toBe('');
  });

  it('imports the generated code of gRPC', () => {
    const generated = `package api
      import grpc "google.golang.org/grpc"
      type StoreClient interface {
        Put(ctx context.Context, in *PutRequest, opts ...grpc.CallOption) (*PutReply, error)
        Watch(ctx context.Context, in *PutRequest, opts ...grpc.CallOption) (Store_WatchClient, error)
      }
      func NewStoreClient(cc grpc.ClientConnInterface) StoreClient
      type PutRequest struct {
        state protoimpl.MessageState
        Key string \`json:"key"\`
      }`;
    const text = clientFor({ 'api/store.pb.go': generated });
    expect(text).toContain('pb "example.com/kv/api"');
    expect(text).toContain('func(grpc.ClientConnInterface) Client');
    expect(text).toContain('call(c.Host, pb.NewStoreClient, pb.StoreClient.Put, &pb.PutRequest{Key: …})');
    expect(text).not.toContain('Watch');
  });

  it('survives any damage to the source', async () => {
    const words = STORE['main.go'].split(/(?<=\s)(?=\S)/);
    const damaged = fc.subarray(words, { minLength: words.length - 4 }).map((kept) => kept.join(''));
    const texts = await fc.sample(damaged, { seed: 1, numRuns: 200 });
    const folder = folderWith(Object.fromEntries(texts.map((text, i) => [`${i}/main.go`, text])));
    const sources = readGoDeclarations(texts.map((_, i) => `${folder}/${i}/main.go`));
    let copied = 0;
    for (const file of sources.files) {
      const copies = new TypeCopies({ ...sources, files: [file] });
      for (const { args, reply } of netRpcMethods([file]))
        for (const type of [args, reply]) expect(copies.spell(type, file)).not.toMatch(/\n|undefined/);
      for (const copy of copies.declarations) expect(copy).toMatch(/^type \w+/m);
      expect(grpcMethods(file)).toEqual([]);
      copied += copies.declarations.length;
    }
    expect(copied).toBeGreaterThan(200);
  });
});
