import { digestBytes } from '@quorate/primitives/sha256'
import { countedSize, countSize } from '../wire-writer.ts'
import { Execution, ScriptStack, type SpendingInput } from './execution.ts'
import { taggedHash } from './hashes.ts'
import { instructionAt } from './instructions.ts'
import { maxStackItems, runInWitness } from './interpreter.ts'
import { isSuccess } from './opcodes.ts'
import { fail } from './script-errors.ts'
import { counted } from './serialization.ts'
import { requireSchnorrSignature } from './signature-checks.ts'

/** The last item of a witness that begins with this byte, and is not the only one, is its annex. */
const annexTag = 0x50
/** The leaf version of tapscripts; others are for later soft forks. */
export const tapscriptLeaf = 0xc0
const noRoot = new Uint8Array(0)

/** A control block: the leaf version and the parity of the output's key, the internal key, the path. */
const keyEnd = 1 + digestBytes
const maxPathLength = 128
/** The part of each input's sigop budget that does not depend on its witness size. */
const validationWeightOffset = 50

/**
 * Verifies a taproot spend: the key path if the witness is one signature, or else a script path
 * (BIP341).
 */
export function runTaproot(input: SpendingInput, outputKey: Uint8Array): void {
  const witness = input.transaction.inputs[input.index]?.witness ?? []
  const last = witness.at(-1) ?? fail('WITNESS_PROGRAM_WITNESS_EMPTY')
  const annex = witness.length > 1 && last[0] === annexTag ? last : undefined
  const items = annex === undefined ? [...witness] : witness.slice(0, -1)
  const control = items.pop() as Uint8Array
  const script = items.pop()
  if (script === undefined) {
    return requireSchnorrSignature(input, control, outputKey, { annex, leaf: undefined })
  }

  const pathBytes = control.length - keyEnd
  if (pathBytes < 0 || pathBytes > maxPathLength * digestBytes || pathBytes % digestBytes !== 0) {
    fail('TAPROOT_WRONG_CONTROL_SIZE')
  }
  const leafVersion = (control[0] as number) & 0xfe
  const leafHash = hashOfLeaf(script, leafVersion)
  if (!isCommittedTo(input, outputKey, control, leafHash)) fail('WITNESS_PROGRAM_MISMATCH')
  if (leafVersion !== tapscriptLeaf) {
    if (!input.flags.has('DISCOURAGE_UPGRADABLE_TAPROOT_VERSION')) return
    fail('DISCOURAGE_UPGRADABLE_TAPROOT_VERSION')
  }
  const signatureBudget = validationWeightOffset + witnessSize(witness)
  runTapscript(input, script, items, { leafHash, annex, signatureBudget })
}

/** Runs a script of the tree (BIP342). */
function runTapscript(
  input: SpendingInput,
  script: Uint8Array,
  items: readonly Uint8Array[],
  tapscript: NonNullable<Execution['tapscript']>,
): void {
  if (hasSuccess(script)) {
    if (input.flags.has('DISCOURAGE_OP_SUCCESS')) fail('DISCOURAGE_OP_SUCCESS')
    return
  }
  if (items.length > maxStackItems) fail('STACK_SIZE')
  runInWitness(new Execution(input, 'tapscript', script, new ScriptStack(items), tapscript))
}

/** Whether the script has an OP_SUCCESSx before any truncated instruction. */
function hasSuccess(script: Uint8Array): boolean {
  for (let offset = 0; offset < script.length; ) {
    const instruction = instructionAt(script, offset) ?? fail('BAD_OPCODE')
    if (isSuccess(instruction.opcode)) return true
    offset = instruction.end
  }
  return false
}

/** The tapleaf hash of a script. */
export function hashOfLeaf(script: Uint8Array, leafVersion = tapscriptLeaf): Uint8Array {
  return taggedHash('TapLeaf', [Uint8Array.of(leafVersion), counted(script)])
}

/** The tapbranch hash of two nodes. The smaller comes first, so that a path needs no left or right. */
export function hashOfBranch(one: Uint8Array, other: Uint8Array): Uint8Array {
  const index = one.findIndex((byte, i) => byte !== other[i])
  const oneFirst = index < 0 || (one[index] as number) < (other[index] as number)
  return taggedHash('TapBranch', oneFirst ? [one, other] : [other, one])
}

/**
 * The tweak that turns an internal key into an output key.
 * @param root the root of the script tree, if there is one
 */
export function taprootTweak(internalKey: Uint8Array, root: Uint8Array = noRoot): Uint8Array {
  return taggedHash('TapTweak', [internalKey, root])
}

/** Whether the control block proves that the output key commits to this leaf. */
function isCommittedTo(
  { curve }: SpendingInput,
  outputKey: Uint8Array,
  control: Uint8Array,
  leafHash: Uint8Array,
): boolean {
  const internalKey = control.subarray(1, keyEnd)
  let root = leafHash
  for (let at = keyEnd; at < control.length; at += digestBytes) {
    root = hashOfBranch(root, control.subarray(at, at + digestBytes))
  }
  const tweaked = curve.tweakPublicKey(internalKey, taprootTweak(internalKey, root))
  const isOdd = ((control[0] as number) & 1) === 1
  if (tweaked === undefined || tweaked.isOdd !== isOdd) return false
  return tweaked.publicKey.every((byte, i) => byte === outputKey[i])
}

/** The bytes of a witness in its transaction. */
function witnessSize(witness: readonly Uint8Array[]): number {
  let size = countSize(witness.length)
  for (const item of witness) size += countedSize(item)
  return size
}
