import { equalBytes } from '../../model/schema/index.ts'
import { sha256 } from '../../model/sha256.ts'
import { Execution, type SpendingInput } from './execution.ts'
import { isAnchor, payToPublicKeyHash, type WitnessProgram } from './locking-script.ts'
import { runInWitness } from './run-in-witness.ts'
import { fail } from './script-fault.ts'
import { ScriptStack } from './script-stack.ts'
import { runTaproot } from './taproot.ts'

/**
 * Unlocks a witness program with the input's witness (BIP141).
 * @param inRedeemScript whether the program is the redeem script of a coin, not its locking script
 */
export function runWitnessProgram(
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
