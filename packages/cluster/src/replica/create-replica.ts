import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Channel } from '../client/channel.ts'
import { wholeNumber } from '../client/entries.ts'
import { ClusterNode } from '../node/cluster-node.ts'
import { methods } from '../wire/etcd-api.ts'
import { checkDirectoryRecord, saveDirectoryRecord } from './directory-record.ts'
import { isolated, printWarning } from './events.ts'
import { localChannel } from './local-channel.ts'
import { MachineCoordinator } from './machine/machine-coordinator.ts'
import { parseOnDivergence } from './machine/on-divergence.ts'
import { warningsAbout } from './machine/versions.ts'
import type { Commands, Machine } from './machine.ts'
import { MachineStore } from './machine-store.ts'
import { type MemberOptions, nodeOptionsOf, withOptionNames } from './member-options.ts'
import { Monitor } from './monitor.ts'
import { Replica } from './replica.ts'
import { SwitchBackups } from './switch-backups.ts'

/** The options of `createReplica`. */
export interface ReplicaOptions<
  State extends object,
  UserCommands extends Commands<State>,
  PreviousState extends object = object,
> extends MemberOptions {
  /** The state machine to replicate. Leave it out if you need only locks, elections and the store. */
  readonly machine?: Machine<State, UserCommands, PreviousState>
  /**
   * What a replica does if its state differs from the state of the other replicas. With `stop` (the default), it stops.
   * With `warn`, it warns and goes on answering.
   */
  readonly onDivergence?: 'stop' | 'warn'
}

/**
 * Starts one replica inside this process. The call resolves once the replica is listening. It does not wait for the
 * other replicas.
 * @throws BadRequestError or NodeOptionsError if an option is wrong, BadRequestError if the directory holds another
 * machine's data, LogDamageError if the log is damaged, NodeKeysError if the keys cannot be read, and an Error with a
 * one-line message if the directory or the port cannot be used
 */
export async function createReplica<
  State extends object = object,
  UserCommands extends Commands<State> = Record<never, never>,
  PreviousState extends object = object,
>(
  options: ReplicaOptions<State, UserCommands, PreviousState>,
): Promise<Replica<State, UserCommands, PreviousState>> {
  const {
    machine,
    onDivergence,
    timeoutMs = 10_000,
    onFailure = crash,
    onEvent = printWarning,
    ...nodeOptions
  } = options
  wholeNumber('timeoutMs', timeoutMs, 1)
  const onlyWarns = parseOnDivergence(onDivergence) === 'warn'
  const store = new MachineStore<State>(machine ?? { state: {} as State, commands: {} })
  const report = isolated(onEvent)
  const monitor = new Monitor(report)
  const failure = new Failure(onFailure)
  let coordinator: MachineCoordinator | undefined
  const member = nodeOptionsOf(nodeOptions)
  store.switchBackups = new SwitchBackups(member.directory, report)
  const { versions } = store.machine
  await checkDirectoryRecord(member.directory, versions)
  let handlersWereAdded = () => {}
  const allHandlersAdded = new Promise<void>((resolve) => (handlersWereAdded = resolve))
  const node = await ClusterNode.start(
    { ...member, application: store, allHandlersAdded },
    {
      ...monitor.nodeEvents,
      network: (event) => {
        coordinator?.connectionChanged(event.peer)
        monitor.nodeEvents.network?.(event)
      },
      output: () => coordinator?.changes.emit('change'),
      failed: (error) => failure.report(error),
    },
  ).catch((error: Error) => Promise.reject(withOptionNames(error)))
  // No command runs before there is a coordinator, so a crash cannot leave commands without a record of their machine.
  await saveDirectoryRecord(member.directory, versions).catch((error: Error) =>
    failure.report(error),
  )
  if (failure.error) {
    await node.stop()
    throw failure.error
  }
  monitor.watch(node)
  const channel = failure.explaining(localChannel(node, store.deferred, timeoutMs))
  coordinator = new MachineCoordinator({
    node,
    channel,
    store,
    directory: member.directory,
    report,
    onlyWarns,
    timeoutMs,
    withFailure: failure.addTo,
  })
  handlersWereAdded()
  for (const message of machine ? warningsAbout(machine) : [])
    report({ kind: 'machine', level: 'warning', message })
  const parts = { node, channel, report }
  const replica = new Replica<State, UserCommands, PreviousState>(parts, coordinator)
  failure.replica = replica
  return replica
}

/** A replica's fatal error. It closes the replica, and reaches `onFailure` before it makes any call fail. */
class Failure {
  error: Error | undefined
  replica: { close(): Promise<void> } | undefined
  readonly #onFailure: (error: Error) => void
  #reported: Promise<void> | undefined

  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
  }

  report(error: Error): void {
    this.error ??= withOptionNames(error)
    const tell = async () => {
      setImmediate(this.#onFailure, error)
      await nextTurn()
    }
    this.#reported ??= this.replica?.close().then(tell, tell)
  }

  /** A channel whose errors name this failure. */
  explaining(channel: Channel): Channel {
    return {
      call: (call) =>
        channel.call(call).catch(async (error: Error) => {
          // Closing releases the locks, so that call cannot wait for the replica to close.
          throw call.method === methods.leaseRevoke ? error : await this.addTo(error)
        }),
      open: (method, listener) => channel.open(method, listener),
      close: () => channel.close(),
    }
  }

  /** A call that rejects may end the program, so it waits for `onFailure`, and names the cause. */
  readonly addTo = async (error: Error): Promise<Error> => {
    if (this.error === undefined) return error
    await this.#reported
    const Kind = error.constructor as ErrorConstructor
    return new Kind(`${error.message}: ${this.error.message}`, { cause: this.error })
  }
}

function crash(error: Error): never {
  throw error
}
