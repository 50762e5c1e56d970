// The package ships no types. Its main entry point calls Math.random on import, so only the Alea file is used.
declare module 'seedrandom/lib/alea.js' {
  interface AleaState {
    readonly s0: number;
    readonly s1: number;
    readonly s2: number;
    readonly c: number;
  }
  interface Alea {
    /** A number in [0, 1) with 32 random bits. */
    (): number;
    /** Returns the generator's state. Available only with the `state` option. */
    state(): AleaState;
  }
  export default function alea(seed: string, options?: { readonly state: true }): Alea;
}
