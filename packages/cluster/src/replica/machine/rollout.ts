import { setTimeout as sleep } from 'node:timers/promises'
import { checkShape } from '@quorate/core/base/json-shape'
import type { NodeId } from '@quorate/core/model'
import { RefusedError } from '../../client/client-errors.ts'
import type { ClusterNode } from '../../node/cluster-node.ts'
import { inSlices } from '../../runtime/time-slices.ts'
import type { Report } from '../events.ts'
import { type MemberView, membersOf } from '../status.ts'
import { encodeEntry } from './formats.ts'
import { type Capabilities, capabilitiesShape, type MachineFile } from './machine-file.ts'
import type { RunningMachine } from './running-machine.ts'
import { migrating } from './versions.ts'

export interface MachineParts {
  readonly node: ClusterNode
  readonly machine: RunningMachine
  readonly file: MachineFile
  readonly report: Report
  /** Commits an entry, and returns its result. */
  commit(entry: Uint8Array, what: string): Promise<unknown>
}

const method = 'machine.capabilities'
const timeoutMs = 5_000
const maxWaitMs = 500
const retryMigrationMs = 5_000

export const nameOf = ({ address }: MemberView) => address

/** Knows which commands and versions the members have. It keeps out of the log what one of them could not apply. */
export class Rollout {
  /** Resolves once the peers that have just connected have answered; undefined if there are none. */
  answers: Promise<void> | undefined
  readonly #parts: MachineParts
  /** The connected peers. */
  readonly #asked = new Map<NodeId, { isAnswered: boolean }>()
  /** Peers that run release 0.4, which cannot say what it has. */
  readonly #old = new Set<NodeId>()
  /** By name: why a command is refused, or the empty text. It spares each call a look at all members. */
  readonly #reasons = new Map<string, string>()
  #retryMigrationAtMs = 0

  constructor(parts: MachineParts) {
    this.#parts = parts
    const own = parts.machine.versions.map(({ number, commands }) => [number, [...commands.keys()]])
    parts.node.transport.calls.serve(method, () =>
      Buffer.from(JSON.stringify(Object.fromEntries(own))),
    )
  }

  get hasOldPeer(): boolean {
    return this.#old.size > 0 && this.#peers().some(({ node }) => this.#old.has(node))
  }

  isOld(node: NodeId): boolean {
    return this.#old.has(node)
  }

  /** A peer that connects again may run another release. Calls wait briefly for its answer. */
  connectionChanged(peer: NodeId): void {
    this.#asked.delete(peer)
    const all = Promise.all([this.answers, this.refresh()])
    const answers = Promise.race([all, sleep(maxWaitMs, undefined, { ref: false })]).then(() => {
      if (this.answers === answers) this.answers = undefined
    })
    this.answers = answers
  }

  async refresh(): Promise<void> {
    this.#reasons.clear()
    const peers = this.#parts.node.transport.connected().filter((peer) => !this.#asked.has(peer))
    const ask = async (peer: NodeId) => {
      const question = { isAnswered: false }
      this.#asked.set(peer, question)
      question.isAnswered = await this.#ask(peer)
      if (!question.isAnswered && this.#asked.get(peer) === question) this.#asked.delete(peer)
      this.#reasons.clear()
    }
    await Promise.all(peers.map(ask))
  }

  async #ask(peer: NodeId): Promise<boolean> {
    const { node, file } = this.#parts
    const { members } = file.content
    const before = JSON.stringify(members[peer])
    try {
      const answer = await node.transport.calls.call(peer, method, new Uint8Array(), timeoutMs)
      const capabilities = JSON.parse(Buffer.from(answer).toString())
      checkShape(capabilities, capabilitiesShape, 'the answer')
      members[peer] = capabilities
      this.#old.delete(peer)
    } catch (error) {
      if (!(error as Error).message.includes('does not know this call')) return false
      delete members[peer]
      this.#old.add(peer)
    }
    if (JSON.stringify(members[peer]) !== before) void file.save()
    return true
  }

  /** @throws RefusedError if some member could not apply the command, and BadRequestError */
  entryFor(name: string, operands: unknown[]): Uint8Array {
    const { machine } = this.#parts
    const first = machine.commandsRun === 0 ? this.#firstVersion() : machine.version.number
    const key = `${first} ${name}`
    const reason = this.#reasons.get(key) ?? this.#reasonToRefuse(name, first)
    this.#reasons.set(key, reason)
    if (reason) throw new RefusedError(`'${name}' was not done: ${reason}`)
    const entry = { name, arguments: operands, version: machine.newest.number }
    return encodeEntry(first === 1 ? entry : { ...entry, first }, this.hasOldPeer)
  }

  #firstVersion(): number {
    const { versions, newest } = this.#parts.machine
    return (versions.findLast(({ number }) => this.#without(number).length === 0) ?? newest).number
  }

  #reasonToRefuse(name: string, number: number): string {
    const { versions, commandsRun, usedCommands, newest } = this.#parts.machine
    const version = versions.find((one) => one.number === number)
    if (!version?.commands.has(name))
      return (
        lacks(this.#without(newest.number), `version ${newest.number} of the machine`) ||
        `the machine is still at version ${number}`
      )
    if (commandsRun === 0 && this.#without(number).length > 0)
      return lacks(this.#without(number), `version ${number} of the machine`)
    const lacking = this.#peers().filter(
      ({ node }) => this.#knownOf(node)?.[number]?.includes(name) === false,
    )
    // A canary that has stopped because it lacks a command that is in use must not stop the others too.
    return lacks(
      lacking.filter(({ node }) => this.#asked.has(node) || !usedCommands.has(name)),
      'that command',
    )
  }

  /** On the leader: switches to the next version once every member is known to have it. */
  async migrateIfPossible(): Promise<void> {
    const { machine, node, report, commit } = this.#parts
    const { version: from, versions } = machine
    const to = versions[versions.indexOf(from) + 1]
    if (!to || !node.host.status.isLeader || performance.now() < this.#retryMigrationAtMs) return
    if (
      !this.#peers().every(
        (peer) =>
          this.#asked.get(peer.node)?.isAnswered !== false && this.#knownOf(peer.node)?.[to.number],
      )
    )
      return
    try {
      // A migration that is in the log and fails would succeed in the replay of a corrected release.
      await inSlices(machine.readers.start(migrating(machine.state, to)).finishing())
    } catch (error) {
      this.#retryMigrationAtMs = performance.now() + retryMigrationMs
      const message = `the migration to version ${to.number} fails, so version ${from.number} goes on, which this release cannot read. Correct it, or roll back: ${(error as Error)?.message}`
      return report({ kind: 'machine', level: 'warning', message })
    }
    await commit(encodeEntry({ kind: 'migrate', from: from.number, to: to.number }), 'migrate')
  }

  /** The members that are known to lack a version. */
  #without(version: number): MemberView[] {
    return this.#peers().filter(({ node }) => {
      const known = this.#knownOf(node)
      return this.#old.has(node) ? version > 1 : known !== undefined && !known[version]
    })
  }

  #knownOf(node: NodeId): Capabilities | undefined {
    return this.#parts.file.content.members[node]
  }

  #peers(): MemberView[] {
    const { node } = this.#parts
    return membersOf(node).filter((member) => member.node !== node.host.self)
  }
}

function lacks(members: readonly MemberView[], what: string): string {
  if (members.length === 0) return ''
  const verb = members.length > 1 ? 'lack' : 'lacks'
  return `${members.map(nameOf).join(' and ')} ${verb} ${what}. Deploy it on all replicas first`
}
