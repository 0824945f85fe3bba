import { decode, encode, list, type NodeId, natural, type Type, text } from '@quorate/core/model'
import { catalogue } from '@quorate/core/protocols'
import type { NodeOptions } from '../config/node-options.ts'
import type { PeerCalls } from '../network/peer-calls.ts'

const timeoutMs = 5_000

/**
 * Tells each peer the parameters that must be the same on all nodes, and warns about a peer that has others.
 * @returns what to call when a peer has connected
 */
export function exchangeParameters(
  calls: PeerCalls,
  { protocol, parameters, clockOriginSeconds = 0 }: NodeOptions,
  warn: (message: string) => void,
): (peer: NodeId) => void {
  const announcements: { readonly method: string; readonly body: Uint8Array }[] = []
  const exchange = <T>(method: string, type: Type<T>, own: T, conflict: Conflict<T>) => {
    announcements.push({ method, body: encode(type, own) })
    // One warning per peer, so that a Byzantine peer cannot flood the log.
    const reported = new Set<NodeId>()
    calls.serve(method, (body, peer) => {
      const found = conflict(decode(type, body), own)
      if (found !== undefined && !reported.has(peer)) {
        reported.add(peer)
        warn(`node ${peer} ${found}`)
      }
      return new Uint8Array(0)
    })
  }
  const { maxSessions } = parameters
  if (maxSessions !== undefined) exchange('sessions.max', natural, maxSessions, otherMaxSessions)
  // The other parameters of a built-in log only tune it. Any parameter of another protocol may be one of its rules.
  if (protocol.shape === 'chain' || !catalogue.some(({ name }) => name === protocol.name)) {
    const settings = Object.entries(parameters).map(([name, value]) => `--param ${name}=${value}`)
    const origin = `--clock-origin-seconds ${clockOriginSeconds}`
    exchange('parameters', list(text), [origin, ...settings], otherSetting)
  }
  return (peer) => {
    for (const { method, body } of announcements)
      calls.call(peer, method, body, timeoutMs).catch(() => {})
  }
}

/** @returns what is wrong with the peer's value, as the rest of a sentence */
type Conflict<T> = (theirs: T, own: T) => string | undefined

function otherMaxSessions(theirs: number, own: number): string | undefined {
  if (theirs === own) return undefined
  return `has maxSessions=${theirs}, but this node has maxSessions=${own}, so their data can diverge: replace the node that differs from the rest by one with an empty directory and the cluster's value`
}

function otherSetting(theirs: readonly string[], own: readonly string[]): string | undefined {
  const missing = own.find((setting) => !theirs.includes(setting))
  return (
    missing &&
    `does not have this node's ${missing}, so they may follow different rules: give all nodes the same value`
  )
}
