import { equalBytes } from '@quorate/primitives/equal-bytes'
import { toHex } from '@quorate/primitives/hex'
import { Random } from '@quorate/primitives/random'
import { doubleSha256 } from '@quorate/primitives/sha256'
import type { Micros, NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import type { AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { Reply } from '@quorate/protocol-api/contract/output'
import type { Roles } from '@quorate/protocol-api/contract/roles'
import {
  checkNothingForgotten,
  encode,
  mix,
  mixBytes,
  mixNumber,
  mixText,
} from '@quorate/protocol-api/contract/schema'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type { DeclaredFault } from '@quorate/protocol-api/system-model/declared-faults'
import { rolesOfNodes, serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import { ClockJumps } from './clock-jumps.ts'
import { contentHash } from './content-hash.ts'
import { Envelopes } from './envelopes.ts'
import { Links } from './links.ts'
import type { Departure } from './local-state.ts'
import { type Identity, ValueTable } from './value-table.ts'

/**
 * What a timer does to the clocks when it fires. `still`: nothing. `deadlines`: its node's clock is set to
 * the deadline. `global`: all other clocks advance with that one.
 */
export type ClockModel = 'still' | 'deadlines' | 'global'

/**
 * When records become durable. `instant`: at the end of the step that persisted them. `asynchronous`: each in
 * a separate event, so that a crash may come first.
 */
export type DiskModel = 'instant' | 'asynchronous'

/**
 * How records are numbered. `renewed`: positions restart at 1 whenever all records are durable, so that
 * states do not differ in how many records were once written. This is sound for protocols that forget a
 * position once it is durable, which is checked if the disk is instant. `counted`: positions count all
 * records that the node ever persisted.
 */
export type PositionModel = 'renewed' | 'counted'

/** A command that a client submits once, at any moment. */
export interface ExploredCommand {
  readonly command: unknown
  /** The node that it is submitted to. Default: any node. */
  readonly node?: NodeId
  /** If that node is a twin, the copy that it is submitted to. Default: the first. */
  readonly copy?: 'first' | 'second'
  /** The request id. By default the client is the command's index in the list, and the sequence number is 1. */
  readonly request?: RequestId
}

export interface WorldRules {
  readonly nodes: number
  readonly clock: ClockModel
  readonly disk: DiskModel
  readonly positions: PositionModel
  readonly commands: readonly ExploredCommand[]
  /** The Byzantine nodes, which know each other. */
  readonly byzantine?: readonly NodeId[]
  /** @internal */
  readonly clockJumps?: ClockJumps
  /** @internal Whether each link delivers in the order of sending. */
  readonly hasOrderedLinks?: boolean
  /** @internal */
  readonly nodeRoles?: Roles | undefined
  readonly stakes?: readonly number[] | undefined
  /** The winners of the verifiable lottery, by round. */
  readonly winners?: readonly (readonly NodeId[])[] | undefined
  /** The mean time between the blocks of a chain. */
  readonly blockIntervalMicros?: Micros
  /** Whether finding a block takes that long. */
  readonly isMiningTimed?: boolean
  /** Skips the checks that steps are pure functions of declared state. */
  readonly isTrusted?: boolean
}

const replyIdentity: Identity<Reply> = {
  hash: ({ request, outcome }) => {
    const hash = mixNumber(mix(0, request.client), request.sequence)
    return outcome.kind === 'done'
      ? mixBytes(hash, outcome.result)
      : mixNumber(mixText(hash, outcome.reason), outcome.leader ?? -1)
  },
  equal: (left, right) => {
    if (left.request.client !== right.request.client) return false
    if (left.request.sequence !== right.request.sequence) return false
    if (left.outcome.kind === 'done') {
      return right.outcome.kind === 'done' && equalBytes(left.outcome.result, right.outcome.result)
    }
    return (
      right.outcome.kind === 'refused' &&
      left.outcome.reason === right.outcome.reason &&
      left.outcome.leader === right.outcome.leader
    )
  },
}

/**
 * The data that all nodes of an exploration share: the interned messages and records, and the rules of the
 * world.
 */
export class SharedWorld {
  readonly nodes: readonly NodeId[]
  readonly clock: ClockModel
  readonly disk: DiskModel
  readonly positions: PositionModel
  readonly byzantine: readonly NodeId[]
  /** @internal */
  readonly clockJumps: ClockJumps
  /** @internal Each node's role, if the protocol declares roles with counts. */
  readonly roles: readonly string[] | undefined
  readonly stakes: readonly number[] | undefined
  readonly winners: readonly (readonly NodeId[])[] | undefined
  /** @internal */
  readonly blockIntervalMicros: Micros
  /** @internal How far finding a block advances the miner's clock. */
  readonly miningMicros: Micros
  readonly commands: readonly Required<Omit<ExploredCommand, 'node' | 'copy'>>[]
  /** A value depends only on its key, so it does not matter which interleaving stored it. */
  readonly arena = new Map<string, unknown>()
  readonly envelopes: Envelopes
  /** @internal */
  readonly links: Links
  readonly replies = new ValueTable<Reply>(replyIdentity)
  readonly signatures = new IdealSignatures(new Random(0))
  readonly work = new WorkOracle()
  readonly timers: readonly string[]
  readonly schema: AnyNodeClass['schema']
  /** Whether a step of a correct node has decided a value, committed a client's request or adopted a block. */
  hasDecided = false
  /** @internal The values that such steps have decided, and the requests that they have committed. */
  readonly decidedValues = new Set<string>()
  /** @internal Whether a step other than a start or a crash has changed a node's fields. */
  hasChangedState = false
  /** Whether a node has called `now`. */
  hasReadClock = false
  /** @internal Whether a property has read a clock that advances. */
  isClockInspected = false
  /** The most calls of `random` in one step. */
  maxDraws = 0
  /** Whether the outcome of a step has depended on its draws. */
  hasBranched = false
  /** @internal Whether such a draw was a choice from a list, in a world that gives no draws. */
  hasChosenFromList = false
  /** @internal The kinds of command that nodes have received. */
  readonly commandKinds = new Set<string>()
  /** @internal The kinds of fault that were steps of a search. */
  readonly faults = new Set<DeclaredFault>()
  /** @internal The nodes that have crashed in some run. */
  readonly crashedNodes = new Set<NodeId>()
  /** The values that `random` has returned. */
  readonly draws = new Set<number>()
  readonly isTrusted: boolean
  #outcomes = 0
  readonly #nodeRoles: Roles | undefined
  /** By command: the nodes to which clients send it. */
  readonly #servers: (readonly NodeId[])[] = []
  readonly #record: Type<unknown>
  readonly #records: ValueTable<unknown>
  readonly #sealOfCommand: (command: unknown) => number
  /** The requests that clients have chosen. Their indexes follow those of `commands`. */
  readonly #chosen: SharedWorld['commands'][number][] = []
  readonly #chosenIndexes = new Map<string, number>()
  /** By command: the hash of its contents, once it has been submitted. */
  readonly #commandSeals: number[] = []

  constructor(nodeClass: AnyNodeClass, rules: WorldRules) {
    const { schema } = nodeClass
    this.schema = schema
    this.nodes = Array.from({ length: rules.nodes }, (_, node) => node)
    this.clock = rules.clock
    this.disk = rules.disk
    this.positions = rules.positions
    this.byzantine = rules.byzantine ?? []
    const { nodeRoles } = rules
    this.clockJumps = rules.clockJumps ?? new ClockJumps()
    this.#nodeRoles = nodeRoles
    this.roles = nodeRoles && rolesOfNodes({ nodeRoles }, rules.nodes)
    this.stakes = rules.stakes
    this.winners = rules.winners
    this.blockIntervalMicros = Math.round(rules.blockIntervalMicros ?? 0)
    this.miningMicros = rules.isMiningTimed ? this.blockIntervalMicros : 0
    this.commands = rules.commands.map(({ command, request }, client) => ({
      command,
      request: request ?? { client, sequence: 1 },
    }))
    this.timers = schema.timers
    this.isTrusted = rules.isTrusted ?? false
    this.envelopes = new Envelopes(schema.message as Type<unknown>, this.isTrusted)
    this.links = new Links(this.envelopes, rules.hasOrderedLinks ?? false, this.byzantine)
    this.#record = schema.record as Type<unknown>
    const seal = (value: unknown) => contentHash((writer) => this.#record.write(writer, value))
    this.#records = new ValueTable({
      hash: (value) => this.#record.hash(0, value),
      equal: (left, right) => this.#record.equal(left, right),
      ...(!this.isTrusted && { seal }),
    })
    const command = schema.command as Type<unknown>
    this.#sealOfCommand = (asked) => contentHash((writer) => command.write(writer, asked))
  }

  /** The id of the next step outcome. */
  nextOutcome(): number {
    this.#outcomes += 1
    return this.#outcomes - 1
  }

  /** The command at this index, to be submitted to a node. */
  asked(index: number): SharedWorld['commands'][number] {
    const asked = this.commands[index] ?? this.#chosen[index - this.commands.length]
    if (!asked) throw new RangeError(`no command ${index}`)
    this.#commandSeals[index] ??= this.#sealOfCommand(asked.command)
    return asked
  }

  /** @internal Whether the roles let a client send the command at this index to this node. */
  serves(node: NodeId, index: number): boolean {
    const nodeRoles = this.#nodeRoles
    if (!nodeRoles) return true
    if (!this.#servers[index]) {
      const { kind } = this.asked(index).command as { readonly kind: string }
      this.#servers[index] = serversOf({ nodeRoles }, this.nodes.length, kind) ?? this.nodes
    }
    return this.#servers[index].includes(node)
  }

  /** @internal The index of a request that a client has chosen. */
  internRequest(command: unknown, request: RequestId): number {
    const bytes = encode(this.schema.command as Type<unknown>, command)
    const key = `${request.client} ${request.sequence} ${toHex(bytes)}`
    if (!this.#chosenIndexes.has(key))
      this.#chosenIndexes.set(
        key,
        this.commands.length + this.#chosen.push({ command, request }) - 1,
      )
    return this.#chosenIndexes.get(key) as number
  }

  /** Whether no node has mutated a command. Byte arrays cannot be frozen, so this must be checked. */
  isCommandUnchanged(index: number): boolean {
    return this.#sealOfCommand(this.asked(index).command) === this.#commandSeals[index]
  }

  timerIndex(timer: string): number {
    const index = this.timers.indexOf(timer)
    if (index < 0) {
      throw new RangeError(`'${timer}' is not a timer: the timers are ${this.timers.join(', ')}`)
    }
    return index
  }

  /** Interns a record and returns its id. The record is frozen, so a node that mutates it later throws. */
  internRecord(record: unknown): number {
    if (!this.isTrusted) checkNothingForgotten(this.#record, record, 'record')
    return this.#records.intern(record, (kept) => {
      this.#record.freeze(kept)
      return kept
    })
  }

  /** The id of the same record after the nodes are renumbered. */
  renamedRecord(id: number, renaming: Renaming): number {
    return this.internRecord(this.#record.rename(this.record(id), renaming))
  }

  /** The same departure after the nodes are renumbered. */
  renamedDeparture({ kind, place, behind }: Departure, renaming: Renaming): Departure {
    if (kind === 'message') return { kind, place: this.envelopes.renamed(place, renaming), behind }
    const reply = this.replies.at(place)
    const { outcome } = reply
    if (outcome.kind === 'done' || outcome.leader === undefined) return { kind, place, behind }
    const leader = renaming[outcome.leader] ?? outcome.leader
    const renamed = { ...reply, outcome: { ...outcome, leader } }
    return { kind, place: this.replies.intern(renamed), behind }
  }

  record(id: number): unknown {
    return this.#records.at(id)
  }
}

/**
 * An ideal proof of work. A header is valid if the model checker let a miner find it, so no node can forge a
 * block. A header that was found in one interleaving is valid in all of them. This is sound because its id
 * covers all of its inputs: another interleaving has that header only if it was found there too.
 */
class WorkOracle {
  readonly #difficulties = new Map<string, number>()

  /** Marks the header as found. Its nonce stays as in the template. */
  mint(template: Uint8Array, nBits: number): Uint8Array {
    const header = template.slice()
    this.#difficulties.set(toHex(doubleSha256(header).reverse()), nBits)
    return header
  }

  verify(id: string, nBits: number): boolean {
    return this.#difficulties.get(id) === nBits
  }
}
