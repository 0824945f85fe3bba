import type { Random } from '@quorate/primitives/random'
import type { AnyNode, NodeId, Type } from '@quorate/protocol-api'
import type { Lie } from '@quorate/protocol-api/lies/changes'
import { accepted, echoOf, type LyingSender, lieAbout } from '@quorate/protocol-api/lies/lie'
import { type Part, partsOf, partsOfMessage } from '@quorate/protocol-api/lies/parts'
import { rehearse } from '@quorate/protocol-api/lies/rehearsal'
import { argumentOf, deliver, localEvent } from '../node/local-event.ts'
import { CertificateLies, mayBeCertificate } from './certificate-lies.ts'
import { lieText } from './lie-text.ts'
import type { Run } from './run.ts'
import type { Runner } from './runner.ts'
import { SentMessages } from './sent-messages.ts'

/** A lie that is ready to be delivered. */
export interface PreparedLie {
  readonly envelope: number
  readonly change: string
}

/** The twin takes the parts of its lie from this many earlier messages. */
const sources = 6
/** A correct receiver rejects most lies. */
const attempts = 2
/** After a decision, a leader compares this many lies about a certificate. */
const thoroughAttempts = 12
/** The attempts at variants of one message, in all runs together. */
const variantAttempts = 30
const stepsPerRehearsal = 15

/** The moves in which a twin lies. It sees every message that has been sent. */
export class Lies<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #type: Type<unknown>
  readonly #commandParts: readonly Part[]
  /** By the id of a message and the twin: its echo, or how often a receiver has ignored that. */
  readonly #echoes = new Map<number, PreparedLie | number>()
  /** By the same key: the variants that a receiver has taken, and how many have been tried. */
  readonly #variants = new Map<number, { lies: PreparedLie[]; attempts: number }>()
  readonly #sent: SentMessages<N>

  constructor(runner: Runner<N>, random: Random) {
    const { nodeClass, commands, clients, world } = runner.setup
    this.#runner = runner
    this.#random = random
    this.#sent = new SentMessages(runner)
    this.#type = nodeClass.schema.message as Type<unknown>
    const commandType = nodeClass.schema.command as Type<unknown>
    const chosen =
      clients?.enabled(runner.initial.history).map(({ event }) => world.asked(argumentOf(event))) ??
      []
    this.#commandParts = [...commands, ...chosen].flatMap(({ command }) =>
      partsOf(commandType, command),
    )
  }

  isLeft(run: Run): boolean {
    const { bounds, twins } = this.#runner.setup
    return twins.count > 0 && run.lies < (bounds.lies ?? 0)
  }

  /** Most lists in messages are certificates, whose checks are the easiest to get wrong. */
  hasCertificate(envelope: number): boolean {
    return this.#partsOf(envelope).some(({ name }) => name.includes('[]'))
  }

  /** A message that was sent in the run, of the same kind as another, or else of a random kind. */
  anySent(run: Run, like?: number): number | undefined {
    const { envelopes } = this.#runner.setup.world
    const byKind = this.#sent.byKind(run)
    if (byKind.size === 0) return undefined
    const alike =
      like === undefined
        ? this.#random.pick([...byKind.values()])
        : byKind.get(envelopes.kindOf(like))
    // The latest come first.
    return alike && this.#random.pick(this.#random.bernoulli(0.4) ? alike.slice(0, 4) : alike)
  }

  /** A variant of an envelope's message from the twin, to which the correct node `to` reacts. */
  about(run: Run, truth: number, twin: NodeId, to: NodeId): PreparedLie | undefined {
    const runner = this.#runner
    const { envelopes } = runner.setup.world
    const local = run.locals[to] as number
    if (!runner.isUp(run, to) || !runner.isCorrect(to)) return undefined
    const some = Array.from(
      { length: sources },
      (_, i) => this.anySent(run, i % 2 === 0 ? truth : undefined) ?? truth,
    )
    const seen = this.#commandParts.concat(...[truth, ...some].map((one) => this.#partsOf(one)))
    for (let attempt = 0; attempt < attempts * (this.hasCertificate(truth) ? 3 : 1); attempt += 1) {
      runner.countRun(to, local)
      const lie = lieAbout(envelopes.message(truth), this.#sender(run, twin, to, seen))
      if (lie) return this.#prepared(lie, twin, to)
    }
    return undefined
  }

  mayHoldCertificate(envelope: number): boolean {
    return this.#partsOf(envelope).some(mayBeCertificate)
  }

  /**
   * A lie about the certificate in a twin's message, which the node `to` accepts. After a decision, a leader compares
   * several lies, and tells the one that makes the largest number of correct nodes answer differently.
   * @returns also whether the lie changes any answer
   */
  aboutCertificate(
    run: Run,
    truth: number,
    to: NodeId,
    view: number,
    isLeader: boolean,
  ): { lie: PreparedLie; misleads: boolean } | undefined {
    const runner = this.#runner
    const { envelopes, nodes } = runner.setup.world
    if (!runner.isUp(run, to)) return undefined
    const twin = envelopes.from(truth)
    const message = envelopes.message(truth)
    const sender = this.#sender(run, twin, to, this.#commandParts)
    const sentOfType = (type: Type<unknown>) => this.#sent.partsOfType(run, type)
    const lies = new CertificateLies(message, sender, { view, decision: run.decision, sentOfType })
    const receivers = nodes.filter(
      (node) =>
        runner.isCorrect(node) && runner.isUp(run, node) && (run.deciders & (1 << node)) === 0,
    )
    const isThorough = isLeader && run.decision !== 0
    let best: PreparedLie | undefined
    let bestCount = -1
    let left = isThorough ? thoroughAttempts : 2 * attempts
    for (const candidate of lies.candidates()) {
      if (left-- === 0 || bestCount >= (isThorough ? receivers.length : 0)) break
      const lie =
        (isLeader || lies.hasOtherValue(candidate)) && accepted(candidate, message, sender)
      if (!lie || lie.hasRejectedSignature) continue
      const prepared = this.#prepared(lie, twin, to)
      const misled = receivers.filter((node) => this.#misleads(run, prepared.envelope, truth, node))
      if (misled.length > bestCount) [best, bestCount] = [prepared, misled.length]
    }
    return best && { lie: best, misleads: isLeader && bestCount > 0 }
  }

  /** Whether a node answers a lie, and its answer differs from its answer to the true message. */
  #misleads(run: Run, lie: number, truth: number, node: NodeId): boolean {
    const { envelopes } = this.#runner.setup.world
    const answerTo = (envelope: number) => {
      const event = localEvent(deliver, envelopes.readdressed(envelope, node))
      return this.#runner.outcomes(run, node, event)[0]?.sent.join() ?? ''
    }
    const answer = answerTo(lie)
    return answer !== '' && answer !== answerTo(truth)
  }

  /**
   * A variant of a twin's message that passes a test, such as a vote for nothing. It takes no part from any other
   * message, so every run can use it.
   */
  variant(
    run: Run,
    truth: number,
    to: NodeId,
    isWanted: (envelope: number) => boolean,
  ): PreparedLie | undefined {
    const { envelopes } = this.#runner.setup.world
    const twin = envelopes.from(truth)
    const key = this.#keyOf(truth, twin)
    const known = this.#variants.get(key) ?? { lies: [], attempts: 0 }
    this.#variants.set(key, known)
    const fits = ({ envelope }: PreparedLie) => isWanted(envelopes.readdressed(envelope, to))
    let found = known.lies.find(fits)
    for (; !found && known.attempts < variantAttempts; known.attempts += 1) {
      const sender = this.#sender(run, twin, to, this.#commandParts)
      const lie = lieAbout(envelopes.message(truth), sender)
      if (lie) known.lies.push(this.#prepared(lie, twin, to))
      found = known.lies.slice(-1).find(fits)
    }
    return found
  }

  #keyOf(envelope: number, twin: NodeId): number {
    const { envelopes, nodes } = this.#runner.setup.world
    return envelopes.contentOf(envelope) * nodes.length + twin
  }

  /** The message of an envelope to a correct node, as the twin's own. */
  echo(run: Run, original: number, twin: NodeId): PreparedLie | undefined {
    const runner = this.#runner
    const { envelopes } = runner.setup.world
    const key = this.#keyOf(original, twin)
    const known = this.#echoes.get(key) ?? 0
    if (typeof known === 'object') return known
    const to = envelopes.to(original)
    // A receiver may have ignored the echo only because the twin had voted already.
    if (!runner.isUp(run, to) || !this.#random.bernoulli(attempts / Math.max(attempts, known)))
      return undefined
    const message = envelopes.message(original)
    const lie = echoOf(message, envelopes.from(original), this.#sender(run, twin, to, []))
    const sealed = lie && this.#prepared(lie, twin, to)
    this.#echoes.set(key, sealed ?? known + 1)
    return sealed
  }

  #prepared(lie: Lie, twin: NodeId, to: NodeId): PreparedLie {
    const { world, byzantine } = this.#runner.setup
    const change = lieText(lie, this.#type, (bytes) => {
      const signer = world.signatures.signerOf(bytes) ?? -1
      return world.nodes.includes(signer) && !byzantine.includes(signer) ? signer : undefined
    })
    return { envelope: world.envelopes.intern(twin, to, lie.message), change }
  }

  /** @param to the receiver, which must be up */
  #sender(run: Run, twin: NodeId, to: NodeId, seen: readonly Part[]): LyingSender {
    const { world, byzantine } = this.#runner.setup
    const local = run.locals[to] as number
    return {
      self: twin,
      nodes: world.nodes.length,
      commands: this.#commandParts,
      seen,
      type: this.#type,
      random: this.#random,
      signAs: (signer, bytes) =>
        byzantine.includes(signer) ? world.signatures.sign(signer, bytes) : undefined,
      rehearse: (message) => {
        // It creates a node, and walks through the message several times.
        this.#runner.countRun(to, local)
        this.#runner.countSteps(stepsPerRehearsal)
        return rehearse(this.#runner.node(to).node(local) as N, twin, message)
      },
    }
  }

  #partsOf(envelope: number): readonly Part[] {
    return partsOfMessage(this.#type, this.#runner.setup.world.envelopes.message(envelope))
  }
}
