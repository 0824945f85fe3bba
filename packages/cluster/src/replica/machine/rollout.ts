import { setTimeout as sleep } from 'node:timers/promises'
import { checkShape } from '@quorate/core/base/json-shape'
import type { NodeId } from '@quorate/core/model'
import { type MemberView, peersOf } from '../status.ts'
import { type Capabilities, capabilitiesShape } from './machine-file.ts'
import type { MachineParts } from './machine-parts.ts'
import type { Version } from './versions.ts'

const method = 'machine.capabilities'
const timeoutMs = 5_000
const maxWaitMs = 500

/** Knows which commands and versions the members have. It keeps out of the log what one of them could not apply. */
export class Rollout {
  /** Resolves once the peers that have just connected have answered; undefined if there are none. */
  answers: Promise<void> | undefined
  readonly #parts: MachineParts
  /** The connected peers. */
  readonly #asked = new Map<NodeId, { isAnswered: boolean }>()
  /** By name: why a command is refused, or the empty text. It spares each call a look at all members. */
  readonly #reasons = new Map<string, string>()

  constructor(parts: MachineParts) {
    this.#parts = parts
    const own = parts.machine.versions.map(({ number, commands }) => [number, [...commands.keys()]])
    parts.node.transport.calls.serve(method, () =>
      Buffer.from(JSON.stringify(Object.fromEntries(own))),
    )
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
    const { members } = file
    const before = JSON.stringify(members[peer])
    try {
      const answer = await node.transport.calls.call(peer, method, new Uint8Array(), timeoutMs)
      const capabilities = JSON.parse(Buffer.from(answer).toString())
      checkShape(capabilities, capabilitiesShape, 'the answer')
      members[peer] = capabilities
    } catch {
      return false
    }
    if (JSON.stringify(members[peer]) !== before) file.save()
    return true
  }

  /** The version that runs now, or with which the machine would begin. */
  get runningVersion(): Version {
    const { versions, newest, version, commandsRun } = this.#parts.machine
    if (commandsRun > 0) return version
    return versions.findLast(({ number }) => this.#without(number).length === 0) ?? newest
  }

  /** Why the newest version does not run yet. */
  get reasonToWait(): string {
    const { newest } = this.#parts.machine
    return (
      lacks(this.#without(newest.number), `version ${newest.number} of the machine`) ||
      `the machine is still at version ${this.runningVersion.number}`
    )
  }

  /** Why some member could not apply this command of the running version; the empty text if all can. */
  reasonToRefuse(name: string, running: Version): string {
    const key = `${running.number} ${name}`
    const reason = this.#reasons.get(key) ?? this.#reasonToRefuse(name, running)
    this.#reasons.set(key, reason)
    return reason
  }

  #reasonToRefuse(name: string, { number, commands }: Version): string {
    const { commandsRun, usedCommands } = this.#parts.machine
    if (!commands.has(name)) return this.reasonToWait
    if (commandsRun === 0 && this.#without(number).length > 0)
      return lacks(this.#without(number), `version ${number} of the machine`)
    const lacking = peersOf(this.#parts.node).filter(
      ({ node }) => this.#knownOf(node)?.[number]?.includes(name) === false,
    )
    // A canary that has stopped because it lacks a command that is in use must not stop the others too.
    return lacks(
      lacking.filter(({ node }) => this.#asked.has(node) || !usedCommands.has(name)),
      'that command',
    )
  }

  /** Whether every member is known to have this version, as of its latest start. */
  haveAll({ number }: Version): boolean {
    return peersOf(this.#parts.node).every(
      ({ node }) => this.#asked.get(node)?.isAnswered !== false && this.#knownOf(node)?.[number],
    )
  }

  /** The members that are known to lack a version. */
  #without(version: number): MemberView[] {
    return peersOf(this.#parts.node).filter(({ node }) => {
      const known = this.#knownOf(node)
      return known !== undefined && !known[version]
    })
  }

  #knownOf(node: NodeId): Capabilities | undefined {
    return this.#parts.file.members[node]
  }
}

function lacks(members: readonly MemberView[], what: string): string {
  if (members.length === 0) return ''
  const verb = members.length > 1 ? 'lack' : 'lacks'
  return `${members.map(({ address }) => address).join(' and ')} ${verb} ${what}. Deploy it on all replicas first`
}
