import { decode, encode, natural, option, text } from '@quorate/protocol-api'
import { sanitizePeerText } from '../../network/peer-text.ts'
import { type MemberView, membersOf } from '../status.ts'
import type { ClusterClock } from './cluster-clock.ts'
import { CommandContext, newSeed } from './current-command.ts'
import type { MachineParts } from './machine-parts.ts'
import { tryingMigration } from './migration-trial.ts'
import type { Rollout } from './rollout.ts'
import type { Version } from './versions.ts'

/** Asks a peer to try its migration to a version. The answer is the message of its error, if it fails. */
const method = 'machine.tryMigration'
const Failure = option(text)
const timeoutMs = 60_000
const minRetryMs = 5_000
/** Commands wait during a trial, so trials take at most a twentieth of the time. */
const retryPauseFactor = 20

/**
 * Switches the cluster to the next version of its machine. A replica stops at a switch whose migration fails, so each
 * running member tries its own first: they may have different releases of one version.
 */
export class VersionSwitch {
  readonly #parts: MachineParts
  readonly #rollout: Rollout
  readonly #clock: ClusterClock
  #retryAtMs = 0

  constructor(parts: MachineParts, rollout: Rollout, clock: ClusterClock) {
    this.#parts = parts
    this.#rollout = rollout
    this.#clock = clock
    parts.node.transport.calls.serve(method, async (body) => {
      const to = this.#next
      // A replica that lags by a whole version cannot tell.
      return encode(Failure, to?.number === decode(natural, body) ? await this.#try(to) : undefined)
    })
  }

  get #next(): Version | undefined {
    const { versions, version, commandsRun } = this.#parts.machine
    return commandsRun === 0 ? undefined : versions[versions.indexOf(version) + 1]
  }

  /** On the leader: switches once every member is known to have the next version. */
  async switchIfPossible(): Promise<void> {
    const { machine, node, report, commit } = this.#parts
    const [from, to] = [machine.version, this.#next]
    const startMs = performance.now()
    if (!to || !node.host.status.isLeader || startMs < this.#retryAtMs) return
    if (machine.transfer || !this.#clock.isKnown || !this.#rollout.haveAll(to)) return
    const members = membersOf(node).filter(({ isReachable }) => isReachable)
    const failures = await Promise.all(members.map((member) => this.#tryAt(member, to)))
    const index = failures.findIndex((failure) => failure !== undefined)
    if (index >= 0) {
      const pauseMs = retryPauseFactor * Math.min(minRetryMs, performance.now() - startMs)
      this.#retryAtMs = performance.now() + Math.max(minRetryMs, pauseMs)
      const message = `the migration to version ${to.number} fails at ${members[index]?.address}, so version ${from.number} goes on. It is tried again, and may pass with later data. Correct it on every replica, or roll back: ${failures[index]}`
      return report({ kind: 'machine', level: 'warning', message })
    }
    // A member may have been rolled back meanwhile.
    if (!this.#rollout.haveAll(to)) return
    const stamp = { timeMs: this.#clock.nowMs(), seed: newSeed() }
    const fingerprint = this.#rollout.fingerprintFor(to.code.migrate)
    await commit(
      { kind: 'migrate', from: from.number, to: to.number, fingerprint, ...stamp },
      'migrate',
    )
  }

  async #tryAt({ node }: MemberView, to: Version): Promise<string | undefined> {
    const { host, transport } = this.#parts.node
    if (node === host.self) return await this.#try(to)
    try {
      const answer = await transport.calls.call(node, method, encode(natural, to.number), timeoutMs)
      const failure = decode(Failure, answer)
      return failure && sanitizePeerText(failure)
    } catch (error) {
      // A member that has gone down meanwhile counts like any that is down.
      const isDown = !transport.connected().includes(node)
      return isDown ? undefined : (error as Error).message
    }
  }

  async #try(to: Version): Promise<string | undefined> {
    const { state, version: from, timeMs, readers } = this.#parts.machine
    const stamp = { timeMs: this.#clock.nowMs() }
    const newContext = () => new CommandContext(stamp, timeMs)
    try {
      await readers.start(tryingMigration({ state, from, to, newContext })).result()
      return undefined
    } catch (error) {
      return String((error as Error)?.message ?? error).toWellFormed()
    }
  }
}
