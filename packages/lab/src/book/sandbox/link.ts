/**
 * A run as the fragment of a link: `#run=CHALLENGE-PROTOCOL-ACTIONS-CHECKSUM`, as in `#run=1-raft-xa1b3wh-…`. Without the
 * checksum, a link that was cut short or mistyped could show another run.
 */

import { toHex } from '@quorate/core/base/hex'
import { sha256 } from '@quorate/core/base/sha256'
import { challenges } from './challenges.ts'
import { runPrefix } from './link-prefix.ts'
import { type Action, allActions, type ProtocolName, protocolNames } from './network/actions.ts'

export const maxActions = 300
/** An action takes at most two characters, and the rest of a link fewer than 40. */
const maxLength = 2 * maxActions + 40

export interface Run {
  /** An index into `challenges`. */
  readonly challenge: number
  readonly protocol: ProtocolName
  readonly actions: readonly Action[]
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

export function fragmentOf({ challenge, protocol, actions }: Run): string {
  const text = `${challenge + 1}-${protocol}-${actions.map(codeOf).join('')}`
  return `${runPrefix}${text}-${toHex(sha256(new TextEncoder().encode(text))).slice(0, 6)}`
}

const tooLong = `This link is too long: the sandbox replays at most ${maxActions} actions. Ask for a link to a shorter run, or start your own here.`
const damaged =
  'This link is damaged, so its run cannot be replayed. Check that you have copied all of the link, or start your own run here.'

/** Returns neither a run nor a problem if the fragment is not the sandbox's. */
export function readFragment(fragment: string): { readonly run?: Run; readonly problem?: string } {
  if (!fragment.startsWith(runPrefix)) return {}
  if (fragment.length > maxLength) return { problem: tooLong }
  const [number, name, codes = ''] = fragment.slice(runPrefix.length).split('-')
  const challenge = Number(number) - 1
  const protocol = protocolNames.find((known) => known === name)
  const actions = actionsIn(codes)
  if (!challenges[challenge] || !protocol || !actions) return { problem: damaged }
  if (actions.length > maxActions) return { problem: tooLong }
  const run = { challenge, protocol, actions }
  return fragmentOf(run) === fragment ? { run } : { problem: damaged }
}
