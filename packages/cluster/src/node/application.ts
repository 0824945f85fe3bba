import { catalogue } from '@quorate/protocols/catalogue'
import { KeyValueStore } from '@quorate/state-machines'
import { EtcdStore } from '@quorate/state-machines/etcd'
import type { NodeOptions } from '../config/node-options.ts'
import { CheckedStore } from '../etcd/comparison/checked-store.ts'
import { ChainReplayCheck } from '../host/chain-replay-check.ts'
import type { ProcessHostOptions } from '../host/process-host-options.ts'

/** A node's state machine, and the check of its replay if a user's protocol does the replaying. */
export function applicationOf({
  protocol,
  directory,
  application,
}: NodeOptions): Pick<ProcessHostOptions, 'application' | 'replayCheck'> {
  if (application) return { application }
  const isBuiltIn = catalogue.some(({ name }) => name === protocol.name)
  if (protocol.shape !== 'log') {
    const replayCheck = isBuiltIn ? undefined : new ChainReplayCheck(protocol, directory)
    // A chain rolls back commands in a reorg, which the MVCC store cannot do.
    return { application: new KeyValueStore(), replayCheck }
  }
  if (isBuiltIn) return { application: new EtcdStore() }
  const store = new CheckedStore(protocol, directory)
  return { application: store, replayCheck: store }
}
