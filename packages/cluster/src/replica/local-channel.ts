import type { Channel } from '../client/channel.ts'
import { RetryingChannel } from '../client/retrying-channel.ts'
import type { ClusterNode } from '../node/cluster-node.ts'
import { catchUpMethod, LocalRoute, runMethod } from './local-route.ts'
import type { DeferredEntries } from './machine/deferred-entries.ts'

/**
 * The channel to the node in this process. The machine's calls have their own limit of calls in flight. That limit bounds
 * the commands that are deferred during a walk of the state, and leaves room for the store's calls.
 */
export function localChannel(
  node: ClusterNode,
  deferred: DeferredEntries,
  timeoutMs: number,
): Channel {
  const route = new LocalRoute(node, deferred)
  const timeouts = { timeoutMs, attemptTimeoutMs: timeoutMs }
  const store = new RetryingChannel(route, timeouts)
  const machine = new RetryingChannel(route, timeouts)
  return {
    call: (call) =>
      (call.method === runMethod || call.method === catchUpMethod ? machine : store).call(call),
    open: (method, listener) => store.open(method, listener),
    close: () => {
      store.close()
      machine.close()
    },
  }
}
