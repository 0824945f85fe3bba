import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { DivergedError, RefusedError, type ReplicaStatus, restoreReplica } from '@quorate/cluster'
import { type Deployment, loadDeployment, saveDeployment } from './deployment.ts'
import { check, holds, leads, log } from './facts.ts'
import { centsOf, machinesOf, type Payment } from './ledger.ts'
import { type LedgerReplica, openLedger } from './ledger-replica.ts'

/** A part of the ledger as one replica has given it: all of it for a read, and one payment for a command. */
export interface Excerpt {
  readonly generation: number
  readonly openingCents?: number
  /** The position of the first of `payments` in the ledger. */
  readonly position: number
  readonly payments: readonly Payment[]
}

export interface AgentStatus {
  readonly failure: Deployment['expectedFailure']
  /** Undefined unless the replica runs. */
  readonly replica: ReplicaStatus | undefined
}

const members = ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003']
export const replicaTimeoutMs = 1_500
/** Fewer heartbeats make a seed cheaper, and quicker elections leave the operator more time between two faults. */
const raftTimes = { heartbeatMs: 200, electionTimeoutMs: 600, electionSpreadMs: 400 }
const restartDelayMs = 500
/** Terms start again after a restore, and the harness allows only one leader per term. */
const termsPerGeneration = 1_000

/** The program on each replica's host. It runs the replica as the operator has deployed it, and passes calls on to it. */
export class Agent {
  readonly #index: number
  #deployment = loadDeployment()
  #ledger: LedgerReplica | undefined
  #failure: AgentStatus['failure']
  /** Deployments take effect one at a time. */
  #changes: Promise<void>

  constructor(index: number) {
    this.#index = index
    this.#changes = this.#open()
  }

  /**
   * Restarts the replica. With a backup, in base64, it first restores that into the deployment's directory.
   * @returns the status of the replica before it was closed
   */
  async deploy({
    deployment,
    backup,
  }: {
    deployment: Deployment
    backup?: string
  }): Promise<AgentStatus> {
    const before = this.status()
    const installed = this.#changes.then(() => this.#install(deployment, backup))
    this.#changes = installed.then(async (isNew) => {
      if (isNew) await this.#open()
    })
    // A replica that joins may take long to start, so the operator does not wait for that.
    await installed
    return before
  }

  status(): AgentStatus {
    return { failure: this.#failure, replica: this.#ledger?.replica.status() }
  }

  async pay(id: number): Promise<Excerpt> {
    const { pay, generation } = this.#running()
    const { position, payment } = await pay(id, centsOf(id))
    return { generation, position, payments: [payment] }
  }

  async read(): Promise<Excerpt> {
    const { read, generation } = this.#running()
    return { generation, position: 0, ...(await read()) }
  }

  /** @returns the file, in base64 */
  async backup(): Promise<string> {
    await this.#running().replica.backup('ledger.backup')
    return readFileSync('ledger.backup', 'base64')
  }

  async keepThisState(serial: number): Promise<void> {
    // A call that was delayed could find a release with a flaw here.
    if (serial !== this.#deployment?.serial)
      throw new RefusedError('the call was meant for another deployment')
    await this.#running().replica.keepThisState()
  }

  /** @returns false if the host already has this deployment, or a later one */
  async #install(deployment: Deployment, backup: string | undefined): Promise<boolean> {
    if (deployment.serial <= (this.#deployment?.serial ?? 0)) return false
    const ledger = this.#ledger
    this.#ledger = undefined
    await ledger?.replica.close()
    if (backup !== undefined) await restore(backup, deployment)
    saveDeployment(deployment)
    this.#deployment = deployment
    log(`deployed ${JSON.stringify(deployment)}`)
    return true
  }

  #running() {
    if (!(this.#ledger && this.#deployment)) throw new RefusedError('the replica is not running')
    return { ...this.#ledger, generation: this.#deployment.generation }
  }

  async #open(): Promise<void> {
    const deployment = this.#deployment
    this.#failure = undefined
    if (!deployment?.isRunning) return
    const { release, directory, start, snapshotEntries, generation } = deployment
    const self = members[this.#index] as string
    try {
      const ledger = await openLedger(release, {
        members,
        self,
        join: start === 'standing',
        directory,
        parameters: { ...raftTimes, snapshotEntries, trailingEntries: 2 },
        timeoutMs: replicaTimeoutMs,
        onEvent: ({ kind, message }) => {
          log(`${kind}: ${message}`)
          const status = kind === 'leader' ? this.#ledger?.replica.status() : undefined
          if (status?.role === 'leader' && this.#deployment?.expectedFailure !== 'refusal')
            leads(generation * termsPerGeneration + status.term)
        },
        onFailure: (error) => {
          if (this.#ledger === ledger) this.#ledger = undefined
          this.#failed(error, error instanceof DivergedError ? 'divergence' : undefined)
        },
      })
      this.#ledger = ledger
      holds('no healthy replica stops')
    } catch (error) {
      if (/cannot join through/.test(String(error)))
        return this.#openLater(deployment, error as Error)
      this.#failed(error as Error, /was restored/.test(String(error)) ? 'refusal' : undefined)
    }
  }

  /** A replica gives up joining if no peer answers. A service manager would then start it again. */
  #openLater({ serial }: Deployment, error: Error): void {
    log(error.message)
    setTimeout(() => {
      this.#changes = this.#changes.then(async () => {
        if (serial === this.#deployment?.serial) await this.#open()
      })
    }, restartDelayMs)
  }

  #failed(error: Error, failure: AgentStatus['failure']): void {
    log(`the replica has stopped: ${error.name}: ${error.message}`)
    this.#failure = failure
    const isExpected = failure !== undefined && failure === this.#deployment?.expectedFailure
    check('no healthy replica stops', !isExpected && 'no mistake of the operator explains that')
  }
}

async function restore(backup: string, { directory, release }: Deployment): Promise<void> {
  // A crash may have interrupted an earlier attempt.
  rmSync(directory, { recursive: true, force: true })
  writeFileSync('restored.backup', backup, 'base64')
  const { first, second } = machinesOf(release.flaw)
  const options = { from: 'restored.backup', directory }
  const restoreWith = (bump: { bumpRevision?: number }) =>
    release.version === 1
      ? restoreReplica({ ...options, ...bump, machine: first })
      : restoreReplica({ ...options, ...bump, machine: second })
  await restoreWith({}).catch((error: Error) => {
    // After a clock fault, the operator does what the refusal says.
    if (!error.message.includes('pass bumpRevision')) throw error
    return restoreWith({ bumpRevision: 1_000_000_000 })
  })
}
