import type { defineProtocol as define } from './define-protocol.ts'

/**
 * `#define-protocol` under the `quorate-lab` condition (see the simulator's package.json). Only a user's file can put a declaration into
 * a scenario, so the lab downloads and provides this function just before it loads such a file.
 */
export let defineProtocol: typeof define

export function provideDefineProtocol(loaded: typeof define): void {
  defineProtocol = loaded
}
