/**
 * A run as the fragment of a link: `#run=CHALLENGE-PROTOCOL-ACTIONS-CHECKSUM`, as in `#run=1-raft-xa1b3wh-…`. Without the
 * checksum, a link that was cut short or mistyped could show another run. `raft.pbft` shows Raft, and compares it
 * with PBFT.
 */

import { toHex } from '@quorate/primitives/hex'
import { sha256 } from '@quorate/primitives/sha256'
import { challenges } from './challenges.ts'
import { runPrefix } from './link-prefix.ts'
import { type Action, allActions, type ProtocolName, protocolNames } from './network/actions.ts'

export const maxActions = 300
/** An action takes at most two characters. The rest leaves room for what chat programs append. */
const maxLength = 2 * maxActions + 1_000

export interface Run {
  /** An index into `challenges`. */
  readonly challenge: number
  readonly protocol: ProtocolName
  readonly actions: readonly Action[]
  /** The protocol that the reader has just switched from. */
  readonly comparedWith?: ProtocolName | undefined
}

const letters = { cut: 'x', heal: 'h', wait: 'w', off: 'f', on: 'n', cheat: 'c', A: 'a', B: 'b' }

export function codeOf(action: Action): string {
  if (action.kind === 'pay') return letters[action.payee] + action.node
  if (action.kind === 'cheat') return letters.cheat + action.percent / 10
  return letters[action.kind] + ('node' in action ? action.node : '')
}

const actionsByCode = new Map(allActions.map((action) => [codeOf(action), action]))

/** Returns undefined if a code stands for no action. */
export function actionsIn(codes: string): Action[] | undefined {
  const actions = (codes.match(/.\d*/gs) ?? []).map((code) => actionsByCode.get(code))
  return actions.every((action) => action !== undefined) ? actions : undefined
}

export function fragmentOf({ challenge, protocol, actions, comparedWith }: Run): string {
  const protocols = comparedWith ? `${protocol}.${comparedWith}` : protocol
  const text = `${challenge + 1}-${protocols}-${actions.map(codeOf).join('')}`
  return `#run=${text}-${toHex(sha256(new TextEncoder().encode(text))).slice(0, 6)}`
}

const tooLong = `This link is too long: the sandbox replays at most ${maxActions} actions. Ask for a link to a shorter run, or start your own here.`
const damaged =
  'This link is damaged, so its run cannot be replayed. Check that you have copied all of the link, or start your own run here.'

/** Returns neither a run nor a problem if the fragment is not the sandbox's. */
export function readFragment(fragment: string): { readonly run?: Run; readonly problem?: string } {
  if (!runPrefix.test(fragment)) return {}
  if (fragment.length > maxLength) return { problem: tooLong }
  // The checksum ends the link, so a full stop or a tracking parameter after it can be left out.
  const [text, number, names = '', codes = ''] =
    /^(\d)-([a-z.]+)-(\w*)-[\da-z]+/.exec(fragment.replace(runPrefix, '').toLowerCase()) ?? []
  const challenge = Number(number) - 1
  const [protocol, comparedWith] = names
    .split('.')
    .map((name) => protocolNames.find((known) => known === name))
  const actions = actionsIn(codes)
  if (!challenges[challenge] || !protocol || !actions) return { problem: damaged }
  if (actions.length > maxActions) return { problem: tooLong }
  const run = { challenge, protocol, actions, comparedWith }
  return fragmentOf(run) === `#run=${text}` ? { run } : { problem: damaged }
}
