import type { Execution, Operations } from '../execution.ts'
import { withoutInstruction } from '../instructions.ts'
import { op } from '../opcodes.ts'
import { pushOf } from '../pushes.ts'
import { fail } from '../script-errors.ts'
import { checkEcdsaSignature, checkTapscriptSignature } from '../signature-checks.ts'

const maxKeys = 20

/** OP_CHECKSIG: SIGNATURE KEY. */
function checkSignature(execution: Execution): boolean {
  const [signature, key] = execution.stack.take(2) as [Uint8Array, Uint8Array]
  if (execution.version === 'tapscript') return checkTapscriptSignature(execution, signature, key)
  const isRight = checkEcdsaSignature(
    execution,
    signature,
    key,
    codeWithout(execution, [signature]),
  )
  if (!isRight && signature.length > 0 && execution.flags.has('NULLFAIL')) fail('NULLFAIL')
  return isRight
}

/**
 * OP_CHECKMULTISIG: DUMMY SIGNATURE... COUNT KEY... COUNT. Each signature must match a different key, in
 * order. The dummy exists because the first version popped one item too many.
 */
function checkMultisignature(execution: Execution): boolean {
  const { stack, flags, version } = execution
  if (version === 'tapscript') fail('TAPSCRIPT_CHECKMULTISIG')
  const keyCount = execution.numberOf(stack.pop())
  if (keyCount < 0 || keyCount > maxKeys) fail('PUBKEY_COUNT')
  execution.countOperations(keyCount)
  const keys = stack.take(keyCount)
  const signatureCount = execution.numberOf(stack.pop())
  if (signatureCount < 0 || signatureCount > keyCount) fail('SIG_COUNT')
  const signatures = stack.take(signatureCount)
  const dummy = stack.pop()

  const code = codeWithout(execution, signatures.toReversed())
  // From the last key to the first. The order determines which malformed key or signature is reported.
  let left = signatureCount
  for (let key = keyCount; left > 0 && left <= key; key -= 1) {
    const signature = signatures[left - 1] as Uint8Array
    if (checkEcdsaSignature(execution, signature, keys[key - 1] as Uint8Array, code)) left -= 1
  }
  const isRight = left === 0
  const isNull = signatures.every((signature) => signature.length === 0)
  if (!isRight && !isNull && flags.has('NULLFAIL')) fail('NULLFAIL')
  if (dummy.length > 0 && flags.has('NULLDUMMY')) fail('SIG_NULLDUMMY')
  return isRight
}

/**
 * The scriptCode. Signatures cannot cover themselves, so legacy scripts remove them first
 * (FindAndDelete).
 */
function codeWithout(execution: Execution, signatures: readonly Uint8Array[]): Uint8Array {
  const code = execution.script.subarray(execution.codeStart)
  if (execution.version !== 'legacy') return code
  let rest = code
  for (const signature of signatures) rest = withoutInstruction(rest, pushOf(signature))
  if (rest !== code && execution.flags.has('CONST_SCRIPTCODE')) fail('SIG_FINDANDDELETE')
  return rest
}

/** OP_CHECKSIGADD: SIGNATURE NUMBER KEY. Pushes the number, plus one if the signature is valid (BIP342). */
function addSignature(execution: Execution): void {
  const { stack, version } = execution
  if (version !== 'tapscript') fail('BAD_OPCODE')
  const [signature, number, key] = stack.take(3) as [Uint8Array, Uint8Array, Uint8Array]
  const sum = execution.numberOf(number)
  stack.pushNumber(checkTapscriptSignature(execution, signature, key) ? sum + 1 : sum)
}

export const signatureOperations: Operations = {
  [op.CHECKSIG]: (execution) => execution.stack.pushBoolean(checkSignature(execution)),
  [op.CHECKSIGVERIFY]: (execution) => {
    if (!checkSignature(execution)) fail('CHECKSIGVERIFY')
  },
  [op.CHECKSIGADD]: addSignature,
  [op.CHECKMULTISIG]: (execution) => execution.stack.pushBoolean(checkMultisignature(execution)),
  [op.CHECKMULTISIGVERIFY]: (execution) => {
    if (!checkMultisignature(execution)) fail('CHECKMULTISIGVERIFY')
  },
}
