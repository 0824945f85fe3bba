import type { Transaction } from '../transaction.ts'
import type { TransactionOutput } from '../transaction-fields.ts'
import { fail } from './script-errors.ts'
import type { ScriptFlags } from './script-flags.ts'
import { decodeNumber, encodeNumber } from './script-number.ts'
import type { SharedHashes } from './sighash.ts'
import type { SignatureCurve } from './signature-curve.ts'

/** The input being verified, and the data that its signatures cover. */
export interface SpendingInput {
  readonly transaction: Transaction
  readonly index: number
  readonly spentOutput: TransactionOutput
  readonly shared: SharedHashes
  readonly curve: SignatureCurve
  readonly flags: ScriptFlags
}

/**
 * Which rules a script follows: those of the first version, those of a witness of version 0 (BIP141,
 * BIP143), or those of taproot (BIP342).
 */
export type ScriptVersion = 'legacy' | 'witness' | 'tapscript'

/** The state that only a tapscript has. */
export interface Tapscript {
  readonly leafHash: Uint8Array
  readonly annex: Uint8Array | undefined
  /** The remaining sigop budget, which depends on the size of the witness. */
  signatureBudget: number
}

/** The limit on non-push opcodes in a script, except in tapscript. */
const maxOperations = 201

/** The state of a running script. */
export class Execution {
  readonly input: SpendingInput
  readonly version: ScriptVersion
  readonly script: Uint8Array
  readonly stack: ScriptStack
  readonly alternativeStack: Uint8Array[] = []
  readonly conditions = new Conditions()
  readonly tapscript: Tapscript | undefined
  /** The start of the scriptCode: just after the last OP_CODESEPARATOR. */
  codeStart = 0
  /** The same for tapscripts, which count instructions. */
  codeSeparator = 0xffff_ffff
  #operations = 0

  constructor(
    input: SpendingInput,
    version: ScriptVersion,
    script: Uint8Array,
    stack: ScriptStack,
    tapscript?: Tapscript,
  ) {
    this.input = input
    this.version = version
    this.script = script
    this.stack = stack
    this.tapscript = tapscript
  }

  get flags(): ScriptFlags {
    return this.input.flags
  }

  countOperations(more: number): void {
    this.#operations += more
    if (this.version !== 'tapscript' && this.#operations > maxOperations) fail('OP_COUNT')
  }

  /** An item of the stack as a number. */
  numberOf(item: Uint8Array, maxBytes?: number): number {
    return decodeNumber(item, this.flags.has('MINIMALDATA'), maxBytes)
  }
}

/** The implementation of an opcode. */
export type Operation = (execution: Execution) => void

/** Operations by their opcodes. */
export type Operations = { readonly [opcode: number]: Operation }

const falseItem = new Uint8Array(0)
const trueItem = Uint8Array.of(1)

/** The stack of a running script. Its items never change: they are replaced. */
export class ScriptStack {
  readonly items: Uint8Array[]

  constructor(items: readonly Uint8Array[] = []) {
    this.items = [...items]
  }

  get size(): number {
    return this.items.length
  }

  push(item: Uint8Array): void {
    this.items.push(item)
  }

  pushNumber(value: number): void {
    this.items.push(encodeNumber(value))
  }

  pushBoolean(value: boolean): void {
    this.items.push(value ? trueItem : falseItem)
  }

  /** Pops `count` items, and returns them with the top item last. */
  take(count: number): Uint8Array[] {
    if (this.items.length < count) fail('INVALID_STACK_OPERATION')
    return this.items.splice(this.items.length - count)
  }

  pop(): Uint8Array {
    return this.items.pop() ?? fail('INVALID_STACK_OPERATION')
  }

  /** The top item, without popping it. */
  get top(): Uint8Array {
    return this.items.at(-1) ?? fail('INVALID_STACK_OPERATION')
  }
}

/**
 * The stack of OP_IF branches. An instruction executes only if all of them are taken. Tapscript allows
 * unlimited nesting, so this stores only the depth of the first branch that is not taken.
 */
export class Conditions {
  depth = 0
  #firstSkipped: number | undefined

  get allTaken(): boolean {
    return this.#firstSkipped === undefined
  }

  enter(taken: boolean): void {
    this.depth += 1
    if (!taken && this.allTaken) this.#firstSkipped = this.depth
  }

  /** OP_ELSE: switches to the other branch of the innermost OP_IF. */
  toggle(): void {
    if (this.allTaken) this.#firstSkipped = this.depth
    else if (this.#firstSkipped === this.depth) this.#firstSkipped = undefined
  }

  leave(): void {
    if (this.#firstSkipped === this.depth) this.#firstSkipped = undefined
    this.depth -= 1
  }
}
