import {
  type Host,
  type Micros,
  microsPerMillisecond,
  type NodeId,
  type ParameterValues,
} from '@quorate/protocol-api'

/** How busy the processes are. What they do is left open, as in the papers. */
export const activityParameters = {
  paceMs: {
    what: 'mean time between a process’s own steps, not counting receives',
    unit: 'ms',
    initial: 20,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  sendPercent: {
    what: 'share of a process’s own steps that send a message; the others are internal',
    unit: '%',
    initial: 50,
    minimum: 0,
    maximum: 100,
  },
} as const

type ActivityParameters = ParameterValues<typeof activityParameters>
type AnyHost = Pick<Host<unknown, unknown, string>, 'random' | 'peers'>

/** How long a process waits before it takes its next step: anything up to twice the pace. */
export function drawDelay(host: AnyHost, { paceMs }: ActivityParameters): Micros {
  return Math.round(2 * paceMs * microsPerMillisecond * host.random())
}

/** The peer that a process sends to in this step; undefined where the step is internal. */
export function drawPeer(host: AnyHost, { sendPercent }: ActivityParameters): NodeId | undefined {
  if (host.random() * 100 >= sendPercent) return undefined
  return host.peers[Math.floor(host.random() * host.peers.length)]
}
