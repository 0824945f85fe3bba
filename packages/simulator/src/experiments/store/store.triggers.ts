import type { NodeId } from '@quorate/protocol-api'

/** The triggers of the workload `store`. In each, `it` is the node that served the client. */
export const storeTriggers = {
  'lease-granted': 'A client is granted a lease.',
  'lease-renewed': 'The leader renews a lease.',
  'lease-expired': 'The leader finds that a lease is over, and proposes its end.',
  'lock-taken': 'A client learns that it holds the lock.',
  'watch-created': 'A client starts a watch.',
  'watch-resumed': 'A watch moves to another node.',
  compacted: 'A client has compacted the history.',
} as const

export type FireStoreTrigger = (name: keyof typeof storeTriggers, node: NodeId) => void
