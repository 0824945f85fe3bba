import { decode, encode, type NodeId } from '@quorate/protocol-api'
import type { KnownMembers } from '@quorate/protocols/members/known-members'
import { UnanimousStart } from '@quorate/protocols/members/unanimous-start'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Transport } from '../network/transport.ts'
import { hasValidChecksum } from '../storage/checksummed-file.ts'
import { afterMarking } from '../storage/marker-file.ts'
import { nameOf } from './member-table.ts'
import { PeerRuns, RunReport } from './peer-runs.ts'
import { markAsRefused, refusedDirectoryError } from './refused-directory.ts'
import { type Runs, runsPath, writeRuns } from './runs-file.ts'
import { warnWhileWaiting } from './waiting-warning.ts'

/** The peer call by which a node reports that all initial members have met. */
const allMetMethod = 'members.allMet'
const callTimeoutMs = 5_000
const noBytes = new Uint8Array(0)

export interface MemberRunsParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly transport: Transport
  readonly warn: (message: string) => void
  readonly stop: (error: Error) => void
}

/** Connects `UnanimousStart` and `PeerRuns` to the node's file `runs`, its peers and its protocol. */
export class MemberRuns {
  readonly #parts: MemberRunsParts
  readonly #known: KnownMembers
  readonly #peers: PeerRuns
  readonly #start: UnanimousStart
  #endWarnings: (() => void) | undefined

  constructor(runs: Runs, known: KnownMembers, parts: MemberRunsParts) {
    this.#parts = parts
    this.#known = known
    this.#peers = new PeerRuns(runs, {
      identity: () => known.identity,
      changed: (next) => this.#save(next),
      refusedBy: (peer) => this.#stopAsRefused(peer),
    })
    this.#start = new UnanimousStart(known, runs.start, (state) => {
      this.#peers.setStart(state)
      this.#release()
    })
    parts.transport.calls.serve(allMetMethod, () => {
      this.#start.update(true)
      return noBytes
    })
  }

  get isWaiting(): boolean {
    return this.#start.isWaiting
  }

  /** Makes this run durable. Call it before the node listens. */
  start(isForeign: (node: NodeId) => boolean): void {
    const { options, warn } = this.#parts
    writeRuns(options.directory, this.#peers.runs)
    this.#start.update()
    this.#endWarnings = warnWhileWaiting(this.#known, () => this.isWaiting, isForeign, warn)
  }

  stop(): void {
    this.#endWarnings?.()
  }

  async scrub(report: (path: string) => void): Promise<void> {
    const { options, host } = this.#parts
    const path = runsPath(options.directory)
    if ((await hasValidChecksum(path)) || !host.isRunning) return
    report(path)
    writeRuns(options.directory, this.#peers.runs)
  }

  identityAccepted(): void {
    this.#start.update()
  }

  reportFor(peer: NodeId): Uint8Array {
    return encode(RunReport, this.#peers.reportFor(peer))
  }

  /** @throws DecodeError */
  refusalOf(peer: NodeId, report: Uint8Array, isOutgoing: boolean): string | undefined {
    const theirs = decode(RunReport, report)
    const refusal = this.#peers.check(peer, theirs, isOutgoing)
    if (refusal === undefined) this.#start.update(theirs.haveAllMet)
    return refusal
  }

  /** The peers must get the report first, or else they would drop the protocol's first messages. */
  #release(): void {
    const { host, transport } = this.#parts
    // A peer that misses this learns it in the next handshake.
    for (const peer of transport.connected())
      transport.calls.call(peer, allMetMethod, noBytes, callTimeoutMs).catch(() => {})
    host.release()
  }

  /** @throws if the runs are not durable, which ends the handshake */
  #save(runs: Runs): void {
    const { options, host } = this.#parts
    if (!host.isRunning) throw new Error('the node is stopping')
    try {
      writeRuns(options.directory, runs)
    } catch (error) {
      host.fail(error as Error)
      throw error
    }
  }

  #stopAsRefused(peer: NodeId): void {
    const { options, host, stop } = this.#parts
    if (!host.isRunning) return
    const name = nameOf(this.#known.identity.table, peer)
    const error = refusedDirectoryError(`its peer, ${name},`, options)
    stop(afterMarking(error, () => markAsRefused(options.directory)))
  }
}
