import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { RefusedError } from '../client/client-errors.ts'
import { counter, gauge } from '../etcd/prometheus-text.ts'
import type { InitialFields } from '../storage/backup-file.ts'
import { replicaClosed } from './local-route.ts'
import { CommandCalls } from './machine/command-calls.ts'
import { initialFieldsOf } from './machine/initial-fields.ts'
import type { MachineCoordinator } from './machine/machine-coordinator.ts'
import { ReadCalls, type Selected } from './machine/read-calls.ts'
import { VouchedAnswers } from './machine/vouched-answers.ts'
import type { Commands, Runners } from './machine.ts'
import { type OperationParts, ReplicaOperations } from './operations.ts'
import type { ReplicaStatus } from './status.ts'
import { copyOf } from './values/read-only.ts'

const retryMs = 50

/** What `read` and `observe` share. */
interface ReaderOptions<PreviousState, Result> {
  /** Reads the previous version's state in place of `select`, until the cluster has switched. */
  readonly previous?: (state: Readonly<PreviousState>) => NoInfer<Result>
}

/** One copy of a program's state machine, together with a copy of the key-value store. `createReplica` creates it. */
export class Replica<
  State extends object = object,
  UserCommands = Commands<State>,
  PreviousState extends object = object,
> extends ReplicaOperations {
  /**
   * The commands of the state machine, as methods. A call resolves once a majority has the command on disk. The command
   * runs only once, even if the leader dies during the call.
   * @throws CommandError if the command throws, or RefusedError if some replica's state machine does not define this
   * command. It also throws the same errors as `put`.
   */
  readonly run: Runners<UserCommands>
  readonly #coordinator: MachineCoordinator
  readonly #reads: ReadCalls
  #closing: Promise<void> | undefined

  /** @internal */
  constructor(parts: OperationParts, coordinator: MachineCoordinator) {
    super(parts)
    this.#coordinator = coordinator
    const answers = new VouchedAnswers(coordinator, (work) => this.track(work))
    this.#reads = new ReadCalls(coordinator, answers)
    const calls = new CommandCalls(coordinator, this.channel, answers)
    const names = [...coordinator.machine.newest.commands.keys()]
    const runners = names.map((name) => [
      name,
      (...operands: unknown[]) => calls.run(name, operands),
    ])
    this.run = Object.fromEntries(runners)
  }

  /**
   * Waits until a majority of the replicas is running, and this replica has caught up and agrees with that majority.
   * There is no timeout.
   * @throws RefusedError if this release has changed the text of a command, and no member can vouch for the replayed state
   */
  async ready(): Promise<void> {
    for (;;) {
      try {
        return await this.catchUp('ready')
      } catch (error) {
        const isFinal = this.#closing !== undefined || this.#coordinator.detector.isReplayRefused
        if (isFinal || !(error instanceof RefusedError)) throw error
        await sleep(retryMs)
      }
    }
  }

  /**
   * Returns a copy of what `select` picks from the state. The state reflects every command that any replica has
   * acknowledged. `select` cannot change the state.
   * @param options with `stale`, the call reads this replica's own state, and asks no other replica. That state is at
   * least as recent as any key or lock that this replica has returned. A stale read works without a majority, provided
   * that the replica has caught up since it started, and runs the same text of the commands as its peers.
   */
  async read<Result>(
    select: (state: Readonly<State>) => Result,
    options: ReaderOptions<PreviousState, Result> & { readonly stale?: boolean } = {},
  ): Promise<Result> {
    await (options.stale ? this.#coordinator.catchUpLocally('read') : this.catchUp('read'))
    return await this.#reads.select(select, options.previous)
  }

  /**
   * Yields the value that `select` returns for this replica's state. The first value is yielded once the replica has
   * caught up. A new value is yielded whenever the selected value changes. A slow reader gets only the latest value. To
   * stop, `break` out of the loop, abort the signal, or call `close`.
   */
  observe<Result>(
    select: (state: Readonly<State>) => Result,
    options: ReaderOptions<PreviousState, Result> & { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<Result, void> {
    const { changes } = this.#coordinator
    let isEnded = false
    const read = () => this.#reads.trySelect(select, options.previous)
    const values = this.#changesOf(read, () => isEnded || options.signal?.aborted === true)
    // A generator that is waiting would take `return` only after its next value.
    const end = values.return.bind(values)
    values.return = (value) => {
      isEnded = true
      changes.emit('change')
      return end(value)
    }
    return values
  }

  async *#changesOf<Result>(
    read: () => Promise<Selected<Result>>,
    isEnded: () => boolean,
  ): AsyncGenerator<Result, void> {
    const { changes, deferred, detector, machine } = this.#coordinator
    const isOver = () => this.#closing !== undefined || isEnded()
    let last: { readonly value: Result } | undefined
    let seen = ''
    // The caller may have seen a key or a lock that has overtaken this entry.
    let needed = deferred.latest
    while (!isOver()) {
      // Before the first command, the version changes with what the members have.
      const position = `${machine.commandsRun} ${machine.version.number}`
      const isBehind = needed !== undefined && needed.result === undefined
      if (isBehind || detector.objection !== undefined || position === seen) {
        await once(changes, 'change')
        continue
      }
      seen = position
      try {
        const selected = await read()
        // A later comparison may vouch for the same state.
        if (selected === 'unvouched') {
          seen = ''
          await sleep(retryMs)
        }
        if (typeof selected === 'string') continue
        if (!(isOver() || isDeepStrictEqual(selected, last))) yield copyOf(selected.value)
        last = selected
        needed = deferred.latest
      } catch (error) {
        // A read that waits for a preview is refused when the replica closes.
        if (!this.#closing) throw error
      }
    }
  }

  /**
   * Copies this replica's state to every other replica, including those that are down. This ends any divergence. The
   * cluster must have a leader.
   * @throws RefusedError if another call of this method started before this call had finished, or if copying the state
   * took too long
   */
  async keepThisState(): Promise<void> {
    await this.#coordinator.sender.send()
  }

  override async backup(path: string): ReturnType<ReplicaOperations['backup']> {
    if (await this.#coordinator.rounds.hasChangedByItself())
      throw new RefusedError("'backup' was not done: the state has changed outside a command")
    return await super.backup(path)
  }

  override metrics(): string {
    const { machine, detector, rounds } = this.#coordinator
    const { sizeBytes, pace } = rounds.hashes
    return [
      super.metrics(),
      counter('quorate_machine_commands_total', 'Commands run.', machine.commandsRun),
      gauge('quorate_machine_version', 'The version that runs.', machine.version.number),
      gauge('quorate_machine_newest_version', "This release's version.", machine.newest.number),
      gauge('quorate_machine_state_size_bytes', 'The size of the state.', sizeBytes),
      gauge('quorate_machine_hash_seconds', 'What the latest hash took.', pace.costMs / 1_000),
      gauge(
        'quorate_machine_agreed',
        'Whether a majority has the same state.',
        detector.agreement === 'agreed',
      ),
    ].join('')
  }

  override close(): Promise<void> {
    const { deferred, endHashes } = this.#coordinator
    this.#closing ??= super
      .close()
      .then(() => deferred.finished())
      .then(() => this.#coordinator.backupsFinished())
      .then(() => endHashes.close())
    this.#coordinator.stop()
    return this.#closing
  }

  /** @internal */
  protected override async catchUp(what: string): Promise<void> {
    await super.catchUp(what)
    await this.#coordinator.permission(what)
  }

  /** @internal */
  protected override initialFields(): InitialFields {
    return initialFieldsOf(this.#coordinator.machine.versions)
  }

  /** @internal */
  protected override async capture<Captured>(take: () => Captured): Promise<Captured> {
    const coordinator = this.#coordinator
    while (!coordinator.deferred.isEmpty)
      if (!(await coordinator.deferred.finished()))
        throw await coordinator.refusal('backup', replicaClosed)
    return take()
  }

  /** @internal */
  protected override async confirmBackup(): Promise<void> {
    const coordinator = this.#coordinator
    const { detector, rounds } = coordinator
    if (await coordinator.confirmState('now')) return
    // Comparisons stop when the replica closes, but a pending backup may still finish.
    if (this.#closing && detector.isUndisputed && !rounds.hasUnvouchedChanges) return
    throw await coordinator.refusal('backup', detector.objection ?? 'the replicas differ')
  }

  /** @internal */
  protected override machineStatus(): Pick<ReplicaStatus, 'machine'> {
    const { machine, detector, rounds } = this.#coordinator
    const { version, newest, needsPrevious, commandsRun } = machine
    return {
      machine: {
        version: version.number,
        newestVersion: newest.number,
        needsPrevious,
        commandsRun,
        commandsAgreed: detector.agreedAt,
        agreement: detector.agreement,
        sizeBytes: rounds.hashes.sizeBytes,
      },
    }
  }
}
