import type { Transaction, TransactionOutput } from '../transaction.ts'
import { Conditions } from './conditions.ts'
import { fail } from './script-fault.ts'
import type { ScriptFlags } from './script-flags.ts'
import { decodeNumber } from './script-number.ts'
import type { ScriptStack } from './script-stack.ts'
import type { SharedHashes } from './shared-hashes.ts'
import type { SignatureCurve } from './signature-curve.ts'

/** The input whose scripts are run, and what its signatures cover. */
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

/** What only a tapscript knows. */
export interface Tapscript {
  readonly leafHash: Uint8Array
  readonly annex: Uint8Array | undefined
  /** What is left of the signature checks that the size of the witness pays for. */
  signatureBudget: number
}

/** In scripts of before taproot, at most so many instructions may be more than a push. */
const mostOperations = 201

/** A script that is being run: all that its instructions read and change. */
export class Execution {
  readonly input: SpendingInput
  readonly version: ScriptVersion
  readonly script: Uint8Array
  readonly stack: ScriptStack
  readonly alternativeStack: Uint8Array[] = []
  readonly conditions = new Conditions()
  readonly tapscript: Tapscript | undefined
  /** What signatures cover of the script begins here: after the last OP_CODESEPARATOR. */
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
    if (this.version !== 'tapscript' && this.#operations > mostOperations) fail('OP_COUNT')
  }

  /** An item of the stack as a number. */
  numberOf(item: Uint8Array, mostBytes?: number): number {
    return decodeNumber(item, this.flags.has('MINIMALDATA'), mostBytes)
  }
}

/** What an instruction does. */
export type Operation = (execution: Execution) => void

/** Operations by their opcodes. */
export type Operations = { readonly [opcode: number]: Operation }
