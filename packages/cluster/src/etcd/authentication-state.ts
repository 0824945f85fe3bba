import { DecodeError, type StoredLog } from '@quorate/protocol-api'
import { calls, EtcdStore } from '@quorate/state-machines/etcd'
import { Accounts } from '@quorate/state-machines/etcd/accounts'
import { decodeCall } from '@quorate/state-machines/etcd/calls'
import type { BackendOptions } from './backend.ts'

/** An entry of the log that turns authentication on or off. */
interface Switch {
  readonly index: number
  readonly isEnabled: boolean
}

type Parts = Pick<BackendOptions, 'protocol' | 'host' | 'store' | 'members'>

/**
 * Says whether authentication is enabled, as far as this node can tell without a quorum. After a start the store alone
 * cannot tell, since the node applies the end of its log only once a leader has confirmed it.
 */
export class AuthenticationState {
  /** Whether the store has had every acknowledged write at some time since the start. */
  hasCaughtUp = false
  readonly #parts: Parts
  readonly #lastSwitch: Switch | undefined
  /** True if the node has data that it cannot read yet, or has joined and has yet to receive any. */
  readonly #mustAsk: boolean

  /** @param isPossible false if the node would stop in a cluster with authentication */
  constructor(parts: Parts, isPossible: boolean) {
    const { protocol, host, store, members } = parts
    const log = protocol.storedLogOf?.(host.node)
    const isLearner = members.list().some(({ node, isLearner }) => node === host.self && isLearner)
    this.#parts = parts
    this.#lastSwitch = log && lastSwitchIn(log, host.status.appliedIndex, store.accounts)
    const knowsItsData = log
      ? !isLearner || log.snapshotIndex + log.entries.length > 0
      : host.positions.recorded === 0
    this.#mustAsk = isPossible && !knowsItsData
  }

  get current(): 'enabled' | 'disabled' | 'unknown' {
    const { host, store } = this.#parts
    const last = this.hasCaughtUp ? undefined : this.#lastSwitch
    const { isEnabled } = last && host.status.appliedIndex < last.index ? last : store.accounts
    if (isEnabled) return 'enabled'
    return this.#mustAsk && !this.hasCaughtUp ? 'unknown' : 'disabled'
  }
}

/** Applies the remaining changes of accounts to a copy, since the store may refuse some of them. */
function lastSwitchIn(log: StoredLog, appliedIndex: number, applied: Accounts): Switch | undefined {
  const copy = new EtcdStore()
  copy.accounts = new Accounts(applied.saved())
  let last: Switch | undefined
  for (const [offset, write] of log.entries.entries()) {
    const index = log.snapshotIndex + offset + 1
    if (index <= appliedIndex || !write || !changesAccounts(write.body)) continue
    const wasEnabled = copy.accounts.isEnabled
    copy.apply(write.body)
    if (copy.accounts.isEnabled !== wasEnabled) last = { index, isEnabled: !wasEnabled }
  }
  return last
}

function changesAccounts(command: Uint8Array): boolean {
  try {
    return decodeCall(command).call === calls.accounts
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
