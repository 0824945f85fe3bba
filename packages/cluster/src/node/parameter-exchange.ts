import { decode, encode, list, type NodeId, natural, text } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import type { NodeOptions } from '../config/node-options.ts'
import { maxSessionsRefusal } from '../network/handshake.ts'
import type { Transport, TransportEvent } from '../network/transport.ts'

const timeoutMs = 5_000
const noReply = new Uint8Array(0)

/**
 * Tells each peer the parameters that must be the same on all nodes, and warns about a peer that has others.
 * @returns what must get the transport's events
 */
export function exchangeParameters(
  transport: Transport,
  { protocol, parameters, clockOriginSeconds = 0 }: NodeOptions,
  self: NodeId,
  warn: (message: string) => void,
): { report(event: TransportEvent): void } {
  const { calls } = transport
  const announcements = new Map<string, Uint8Array>()
  // One warning per peer, so that a Byzantine peer cannot flood the log.
  const reported = new Set<NodeId>()
  const warnOnce = (peer: NodeId, message: string) => {
    if (!reported.has(peer)) warn(message)
    reported.add(peer)
  }
  const { maxSessions } = parameters
  // Release 0.8 sends this value only after the handshake.
  if (maxSessions !== undefined) {
    announcements.set('sessions.max', encode(natural, maxSessions))
    calls.serve('sessions.max', (body, peer) => {
      const refusal = maxSessionsRefusal({ self, maxSessions }, peer, decode(natural, body))
      if (refusal === undefined) return noReply
      warnOnce(
        peer,
        `${refusal.message}. If the new node has the same number, restart this one too`,
      )
      transport.cut(peer)
      return noReply
    })
  }
  // The other parameters of a built-in log only tune it. Any parameter of another protocol may be one of its rules.
  if (protocol.shape === 'chain' || !catalogue.some(({ name }) => name === protocol.name)) {
    const settings = [
      `--clock-origin-seconds ${clockOriginSeconds}`,
      ...Object.entries(parameters).map(([name, value]) => `--param ${name}=${value}`),
    ]
    announcements.set('parameters', encode(list(text), settings))
    calls.serve('parameters', (body, peer) => {
      const theirs = decode(list(text), body)
      const missing = settings.find((setting) => !theirs.includes(setting))
      if (missing !== undefined) warnOnce(peer, otherSettingWarning(peer, missing))
      return noReply
    })
  }
  return {
    report: (event) => {
      if (event.kind === 'disconnected' && event.refusalKind === 'other sessions')
        warnOnce(event.peer, event.reason)
      if (event.kind !== 'connected') return
      for (const [method, body] of announcements)
        calls.call(event.peer, method, body, timeoutMs).catch(() => {})
    },
  }
}

function otherSettingWarning(peer: NodeId, setting: string): string {
  return `node ${peer} does not have this node's ${setting}, so they may follow different rules: give all nodes the same value`
}
