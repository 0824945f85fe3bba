import { setTimeout as sleep } from 'node:timers/promises'
import { checkShape } from '@quorate/primitives/json-shape'
import type { NodeId } from '@quorate/protocol-api'
import { type MemberView, peersOf } from '../status.ts'
import type { Code } from './fingerprints.ts'
import { type Capabilities, capabilitiesShape } from './machine-file.ts'
import type { MachineParts } from './machine-parts.ts'
import { allCodeOf, commandNamesOf, type Version } from './versions.ts'

const method = 'machine.capabilities'
const timeoutMs = 5_000
const maxWaitMs = 500
/** With this body, the answer has the property `release` too. Release 0.8 ignores the body. */
const withRelease = Uint8Array.of(1)
const releaseShape = {
  type: 'object',
  required: ['fingerprints', 'startedMs'],
  properties: {
    fingerprints: { type: 'object', additionalProperties: { type: 'integer' } },
    startedMs: { type: 'number' },
  },
}

/** The code that a replica runs, and since when. */
interface Release {
  /** By the key of the code. */
  readonly fingerprints: { readonly [key: string]: number }
  readonly startedMs: number
}

/** What a peer has said since it connected. */
interface Question {
  isAnswered: boolean
  release?: Release
}

/** Knows which commands and versions the members have. It keeps out of the log what one of them could not apply. */
export class Rollout {
  /** Resolves once the peers that have just connected have answered; undefined if there are none. */
  answers: Promise<void> | undefined
  readonly #parts: MachineParts
  readonly #release: Release
  /** The connected peers. */
  readonly #asked = new Map<NodeId, Question>()
  /** By name: why a command is refused, or the empty text. It spares each call a look at all members. */
  readonly #reasons = new Map<string, string>()
  /** Caches the results of `fingerprintFor`. */
  readonly #fingerprints = new Map<Code, number>()

  constructor(parts: MachineParts) {
    this.#parts = parts
    const { versions } = parts.machine
    const own = commandNamesOf(versions)
    const fingerprints = allCodeOf(versions).map(({ key, fingerprint }) => [key, fingerprint])
    this.#release = { fingerprints: Object.fromEntries(fingerprints), startedMs: Date.now() }
    parts.node.transport.calls.serve(method, (body) =>
      Buffer.from(JSON.stringify(body.length > 0 ? { ...own, release: this.#release } : own)),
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
    this.#forgetConclusions()
    const peers = this.#parts.node.transport.connected().filter((peer) => !this.#asked.has(peer))
    const ask = async (peer: NodeId) => {
      const question: Question = { isAnswered: false }
      this.#asked.set(peer, question)
      question.isAnswered = await this.#ask(peer, question)
      if (!question.isAnswered && this.#asked.get(peer) === question) this.#asked.delete(peer)
      this.#forgetConclusions()
    }
    await Promise.all(peers.map(ask))
  }

  #forgetConclusions(): void {
    this.#reasons.clear()
    this.#fingerprints.clear()
  }

  async #ask(peer: NodeId, question: Question): Promise<boolean> {
    const { node, file } = this.#parts
    const { members } = file
    const before = JSON.stringify(members[peer])
    try {
      const answer = await node.transport.calls.call(peer, method, withRelease, timeoutMs)
      const { release, ...capabilities } = JSON.parse(Buffer.from(answer).toString())
      checkShape(capabilities, capabilitiesShape, 'the answer')
      if (release !== undefined) checkShape(release, releaseShape, 'the answer')
      question.release = release
      members[peer] = capabilities
    } catch {
      return false
    }
    if (JSON.stringify(members[peer]) !== before) file.save()
    return true
  }

  /** Whether a peer is known to check the fingerprints in the log. */
  hasFingerprints(peer: NodeId): boolean {
    return this.#asked.get(peer)?.release !== undefined
  }

  /**
   * The fingerprint for an entry that runs this code: the one that most of the connected replicas have. So a single
   * replica with a wrong edit is the one that differs, even for its own calls. A tie goes to the replica that started
   * last, because a deployment stops the other one next, and nobody could then vouch for its text.
   */
  fingerprintFor(code: Code): number {
    const known = this.#fingerprints.get(code)
    if (known !== undefined) return known
    const theirs = [...this.#asked.values()].flatMap(({ release }) => release ?? [])
    const all = [this.#release, ...theirs]
      .sort((one, other) => other.startedMs - one.startedMs)
      .flatMap(({ fingerprints }) => fingerprints[code.key] ?? [])
    const count = (fingerprint: number) => all.filter((one) => one === fingerprint).length
    const common = all.reduce((best, one) => (count(one) > count(best) ? one : best))
    this.#fingerprints.set(code, common)
    return common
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
