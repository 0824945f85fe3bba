import { equalBytes } from '@quorate/primitives/equal-bytes'
import { sha256 } from '@quorate/primitives/sha256'
import { Execution, ScriptStack, type SpendingInput } from './execution.ts'
import { isPushOnly } from './instructions.ts'
import { run, runInWitness } from './interpreter.ts'
import { pushOf } from './pushes.ts'
import { fail, type ScriptError, ScriptFault } from './script-errors.ts'
import { isTrue } from './script-number.ts'
import {
  isAnchor,
  isPayToScriptHash,
  payToPublicKeyHash,
  type WitnessProgram,
  witnessProgramOf,
} from './script-pubkey.ts'
import { SharedHashes } from './sighash.ts'
import type { SignatureCurve } from './signature-curve.ts'
import { runTaproot } from './taproot.ts'
import type { VerifyScripts } from './verify-scripts.ts'

/** Creates a script verifier from an implementation of the curve. */
export function scriptVerifier(curve: SignatureCurve): VerifyScripts {
  return (transaction, spentOutputs, flags, firstInput = 0) => {
    const shared = new SharedHashes(transaction, spentOutputs)
    for (const [index, spentOutput] of spentOutputs.entries()) {
      if (index < firstInput) continue
      const reason = scriptErrorOf({ transaction, index, spentOutput, shared, curve, flags })
      if (reason !== undefined) return { inputIndex: index, reason }
    }
    return undefined
  }
}

/** Why the input may not spend its coin; `undefined` if it may. */
function scriptErrorOf(input: SpendingInput): ScriptError | undefined {
  try {
    verify(input)
    return undefined
  } catch (error) {
    if (error instanceof ScriptFault) return error.reason
    throw error
  }
}

/** VerifyScript in Bitcoin Core. Throws a `ScriptFault` if the input may not spend its coin. */
function verify(input: SpendingInput): void {
  const { transaction, index, spentOutput, flags } = input
  const { unlockingScript = new Uint8Array(0), witness = [] } = transaction.inputs[index] ?? {}
  const { lockingScript } = spentOutput
  if (flags.has('SIGPUSHONLY') && !isPushOnly(unlockingScript)) fail('SIG_PUSHONLY')

  // One script after the other on one stack: they are not joined, or the first could skip the second.
  const pushed = new ScriptStack()
  run(new Execution(input, 'legacy', unlockingScript, pushed))
  let stack = new ScriptStack(pushed.items)
  runToTrue(input, lockingScript, stack)

  let redeemScript: Uint8Array | undefined
  if (flags.has('P2SH') && isPayToScriptHash(lockingScript)) {
    if (!isPushOnly(unlockingScript)) fail('SIG_PUSHONLY')
    redeemScript = pushed.pop()
    stack = pushed
    runToTrue(input, redeemScript, stack)
  }

  const program = flags.has('WITNESS') ? witnessProgramOf(redeemScript ?? lockingScript) : undefined
  if (program !== undefined) {
    // A witness spend allows exactly one scriptSig, or others could malleate the txid.
    if (redeemScript === undefined) {
      if (unlockingScript.length > 0) fail('WITNESS_MALLEATED')
    } else if (!equalBytes(unlockingScript, pushOf(redeemScript))) {
      fail('WITNESS_MALLEATED_P2SH')
    }
    return runWitnessProgram(input, program, redeemScript !== undefined)
  }
  if (flags.has('CLEANSTACK') && stack.size !== 1) fail('CLEANSTACK')
  if (flags.has('WITNESS') && witness.length > 0) fail('WITNESS_UNEXPECTED')
}

function runToTrue(input: SpendingInput, script: Uint8Array, stack: ScriptStack): void {
  run(new Execution(input, 'legacy', script, stack))
  if (stack.size === 0 || !isTrue(stack.top)) fail('EVAL_FALSE')
}

/**
 * Verifies a witness program against the input's witness (BIP141).
 * @param inRedeemScript whether the program is a P2SH redeem script rather than the scriptPubKey
 */
function runWitnessProgram(
  input: SpendingInput,
  witnessProgram: WitnessProgram,
  inRedeemScript: boolean,
): void {
  const { version, program } = witnessProgram
  if (version === 0) return runVersion0(input, program)
  if (version === 1 && program.length === 32 && !inRedeemScript) {
    if (input.flags.has('TAPROOT')) runTaproot(input, program)
    return
  }
  if (isAnchor(witnessProgram) && !inRedeemScript) return
  // All others are for later soft forks: anyone can spend them.
  if (input.flags.has('DISCOURAGE_UPGRADABLE_WITNESS_PROGRAM')) {
    fail('DISCOURAGE_UPGRADABLE_WITNESS_PROGRAM')
  }
}

/** The program is the hash of a key, 20 bytes, or of a script, 32 bytes. */
function runVersion0(input: SpendingInput, program: Uint8Array): void {
  const witness = input.transaction.inputs[input.index]?.witness ?? []
  if (program.length === 20) {
    if (witness.length !== 2) fail('WITNESS_PROGRAM_MISMATCH')
    const stack = new ScriptStack(witness)
    return runInWitness(new Execution(input, 'witness', payToPublicKeyHash(program), stack))
  }
  if (program.length !== 32) fail('WITNESS_PROGRAM_WRONG_LENGTH')
  const script = witness.at(-1) ?? fail('WITNESS_PROGRAM_WITNESS_EMPTY')
  if (!equalBytes(sha256(script), program)) fail('WITNESS_PROGRAM_MISMATCH')
  const stack = new ScriptStack(witness.slice(0, -1))
  runInWitness(new Execution(input, 'witness', script, stack))
}
