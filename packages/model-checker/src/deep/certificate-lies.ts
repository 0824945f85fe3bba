import { mixBytes, type Type } from '@quorate/protocol-api'
import { canReplace, type Lie } from '@quorate/protocol-api/lies/changes'
import type { LyingSender } from '@quorate/protocol-api/lies/lie'
import { type Part, partsOfMessage, withPart } from '@quorate/protocol-api/lies/parts'
import { isSingleNumber } from './view-inference.ts'

/** What a Byzantine node knows about a run. */
export interface RunSoFar {
  /** The view that the correct nodes are in. */
  readonly view: number
  /** As in `Run`. */
  readonly decision: number
  /** The distinct values of a type in all messages of the run. */
  sentOfType(type: Type<unknown>): readonly unknown[]
}

/** How many old certificates are tried in one message, and how many numbers in one certificate. */
const maxCertificates = 3
const maxNumbers = 2

/** A certificate has a list of signatures. One inside a list is mostly signed by others, and cannot change. */
export function mayBeCertificate({ type, name, value }: Part): boolean {
  // A present option is two parts, and a list inside a record belongs to that record.
  const isCovered = type.present ? value !== undefined : type.element && name.includes('.')
  return name !== '' && !name.includes('[]') && !isCovered && hasList(type)
}

function hasList({ present, element, fields = {} }: Type<unknown>): boolean {
  if (element) return true
  return present ? hasList(present) : Object.values(fields).some(hasList)
}

/**
 * The variants of a message that ask for another value than the decided one, with the true certificate or an old one.
 * One number of the certificate may be set to the receivers' view, as in ByzzFuzz (Winter et al., 2023).
 */
export class CertificateLies {
  readonly #sender: LyingSender
  readonly #run: RunSoFar
  readonly #truth: Lie
  readonly #certificate: Part
  /** The values of clients, and those of them that have not been decided. */
  readonly #values: readonly Part[]
  readonly #otherValues: readonly Part[]

  /** @param message must have a part that may be a certificate */
  constructor(message: unknown, sender: LyingSender, run: RunSoFar) {
    this.#sender = sender
    this.#run = run
    this.#truth = { message, changes: [] }
    const certificates = this.#partsOf(this.#truth).filter(mayBeCertificate)
    // A block that holds a certificate is not one itself.
    this.#certificate = sender.random.pick(
      certificates.filter(
        ({ name }) => !certificates.some((one) => one.name.startsWith(`${name}.`)),
      ),
    )
    this.#values = sender.commands.filter(({ value }) => value instanceof Uint8Array)
    this.#otherValues = this.#values.filter(
      ({ value }) => mixBytes(0, value as Uint8Array) !== run.decision,
    )
  }

  /** The most promising lies come first. Their signatures are not repaired yet. */
  *candidates(): Generator<Lie> {
    const { random } = this.#sender
    for (const variant of this.#withOtherCertificates()) {
      const lie = this.#withOtherValue(variant)
      const numbers = random.shuffle(this.#inCertificate(lie).filter(isSingleNumber))
      const lies = numbers
        .slice(0, maxNumbers)
        .map((number) => this.#changed(lie, number, 'changes', this.#viewAs(number)))
      lies.splice(random.bernoulli(0.7) ? lies.length : 0, 0, lie)
      yield* new Set(lies.filter(({ changes }) => changes.length > 0))
    }
  }

  hasOtherValue(lie: Lie): boolean {
    return this.#partsOf(lie).some((part) => isAmong(part, this.#otherValues))
  }

  #withOtherCertificates(): Lie[] {
    const { random } = this.#sender
    const [truth, certificate] = [this.#truth, this.#certificate]
    const shuffled = () => random.shuffle([...(certificate.value as unknown[])])
    const variants = certificate.type.element
      ? [this.#changed(truth, certificate, 'reorders', shuffled())]
      : this.#withOldCertificates()
    return variants.toSpliced(random.below(2), 0, truth)
  }

  /** Those with another value than the decided one come first. */
  #withOldCertificates(): Lie[] {
    const part = this.#certificate
    const old = this.#run
      .sentOfType(part.type.present ?? part.type)
      .filter((value) => !part.type.equal(part.value, value))
    const lies = this.#sender.random
      .shuffle(old)
      .map((value) => this.#changed(this.#truth, part, 'replaces', value))
    const rankOf = (one: Lie) =>
      Number(!this.#inCertificate(one).some((inner) => isAmong(inner, this.#otherValues)))
    return lies.sort((left, right) => rankOf(left) - rankOf(right)).slice(0, maxCertificates)
  }

  /** The new value is the certificate's, if that differs from the decided one. */
  #withOtherValue(lie: Lie): Lie {
    const isOutside = ({ name }: Part) => !this.#isInCertificate(name) && !name.includes('[]')
    const part = this.#partsOf(lie).find((one) => isOutside(one) && isAmong(one, this.#values))
    if (!part || (this.#run.decision !== 0 && isAmong(part, this.#otherValues))) return lie
    const certified = this.#inCertificate(lie).filter((one) => isAmong(one, this.#otherValues))
    const fitting = (certified.length > 0 ? certified : this.#otherValues).filter((one) =>
      canReplace(one, part.type, part.value),
    )
    if (fitting.length === 0) return lie
    return this.#changed(lie, part, 'replaces', this.#sender.random.pick(fitting).value)
  }

  #viewAs({ value }: Part): number | bigint {
    const { view } = this.#run
    return typeof value === 'bigint' && Number.isInteger(view) ? BigInt(view) : view
  }

  #changed(lie: Lie, part: Part, verb: string, value: unknown): Lie {
    if (part.type.equal(part.value, value)) return lie
    return {
      message: withPart(this.#sender.type, lie.message, part.path, value),
      changes: [...lie.changes, { verb, parts: [part], value }],
    }
  }

  #inCertificate(lie: Lie): Part[] {
    return this.#partsOf(lie).filter(({ name }) => this.#isInCertificate(name))
  }

  #isInCertificate(name: string): boolean {
    return name.startsWith(`${this.#certificate.name}.`)
  }

  #partsOf({ message }: Lie): readonly Part[] {
    return partsOfMessage(this.#sender.type, message)
  }
}

function isAmong({ type, value }: Part, parts: readonly Part[]): boolean {
  return parts.some((one) => one.type === type && type.equal(one.value, value))
}
