export type { Decoder, DecoderBytes, DecoderContext, DecoderResult } from './decoder.js';
export type { AdapterHooks, AdapterShape, AdapterStorage } from './javascript/adapter-hooks.js';
export type {
  CallError,
  ConnectionHandlers,
  PeerRequestOptions,
  ProgramCallOptions,
  ProgramHooks,
  ProgramStorage,
  Redirect,
} from './javascript/program-hooks.js';
export { inMacrotask } from '../base/node/macrotask.js';
export type { BuiltInProgram, ClientContext, Program } from './program.js';
export type { ConsensusCheck, ConvergenceOptions, ProgramsDefinition, ProgramsShape } from './programs-definition.js';
export type { LogPatterns } from './system/log-rules.js';
export type { StatusRoute } from './system/roles/status-route.js';
