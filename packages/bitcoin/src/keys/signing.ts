import { schnorr, secp256k1 } from '@noble/curves/secp256k1.js'
import { Transaction, type TransactionInput, type TransactionOutput } from '@quorate/bitcoin-rules'
import {
  hashOfLeaf,
  hashType,
  legacySighash,
  SharedHashes,
  taprootSighash,
  taprootTweak,
  witnessSighash,
} from '@quorate/bitcoin-rules/script'
import { equalBytes, toHex } from '@quorate/protocol-api'
import { taprootKey, xOnly } from './output-scripts.ts'
import { satisfactionByScript } from './script-paths.ts'
import type { ScriptPath } from './spending-conditions.ts'
import {
  conditionsOf,
  dataIn,
  hasSatisfaction,
  type Signatures,
  type SigningData,
  type SpendingConditions,
  satisfactionOf,
  usedSignatures,
} from './spending-conditions.ts'

const { Fn: scalars } = secp256k1.Point
const der = { prehash: false, format: 'der' } as const

const noCodeSeparator = 0xffff_ffff

/** What a signature covers, and who may give it. */
interface SignatureScope extends Pick<SpendingConditions, 'version' | 'code' | 'publicKeys'> {
  readonly leafHash?: Uint8Array
}

/** The coins of a transaction in the order of its inputs, as far as they are known. */
export type SpentOutputs = readonly (TransactionOutput | undefined)[]

/**
 * The transaction with all signatures that the known keys can add. Other inputs stay as they are. The same
 * transaction always gets the same signatures.
 */
export function signed(
  transaction: Transaction,
  spentOutputs: SpentOutputs,
  signingDataOf: (scriptPubKey: Uint8Array) => SigningData | undefined,
  type: number = hashType.default,
): Transaction {
  const signer = new Signer(transaction, spentOutputs)
  const inputs = transaction.inputs.map((input, index) => {
    const spent = spentOutputs[index]
    const known = spent && signingDataOf(spent.lockingScript)
    if (spent === undefined || known === undefined) return input
    const conditions = conditionsOf(spent.lockingScript, known)
    const added = conditions && signer.sign(index, conditions, known, type)
    if (conditions === undefined || !added?.size) {
      const satisfaction = satisfactionByScript(transaction, index, known, (path) => ({
        signatures: signer.signPath(index, path, known, type),
        preimageOf: () => undefined,
      }))
      return { ...input, ...satisfaction }
    }
    const all = new Map([...signer.present(index, conditions), ...added])
    return { ...input, ...satisfactionOf(conditions, usedSignatures(conditions, all)) }
  })
  return new Transaction({ ...transaction, inputs })
}

/** Signs the inputs of one transaction. */
export class Signer {
  readonly #transaction: Transaction
  readonly #spent: SpentOutputs
  readonly #shared: SharedHashes

  constructor(transaction: Transaction, spent: SpentOutputs) {
    this.#transaction = transaction
    this.#spent = spent
    this.#shared = new SharedHashes(
      transaction,
      spent.filter((coin) => coin !== undefined),
    )
  }

  /** The signatures that the known private keys can give for one input. */
  sign(
    index: number,
    conditions: SignatureScope,
    { keys, internalKey, merkleRoot }: SigningData,
    wanted: number,
  ): Signatures {
    const isTaproot = conditions.version === 'taproot'
    const type = wanted === hashType.default && !isTaproot ? hashType.all : wanted
    const digest = this.#digest(index, conditions, type)
    const signatures = new Map<string, Uint8Array>()
    const isWanted = (signer: Uint8Array) =>
      conditions.publicKeys.some((key) => equalBytes(key, signer))
    for (const { publicKey, privateKey } of keys) {
      if (digest === undefined || privateKey === undefined) continue
      // A leaf and `rawtr()` use a key as it is. Any other taproot output has a tweaked key.
      const plain = isTaproot ? xOnly(publicKey) : publicKey
      const isTweaked = isTaproot && conditions.leafHash === undefined && !isWanted(plain)
      if (isTweaked && internalKey && !equalBytes(plain, internalKey)) continue
      const signer = isTweaked ? taprootKey(plain, merkleRoot).publicKey : plain
      if (!isWanted(signer) || signatures.has(toHex(signer))) continue
      const secret = isTweaked ? taprootPrivateKey(privateKey, merkleRoot) : privateKey
      const signature = isTaproot
        ? schnorr.sign(digest, secret, new Uint8Array(32))
        : secp256k1.sign(digest, secret, der)
      const ending = type === hashType.default ? [] : [type]
      signatures.set(toHex(signer), Uint8Array.from([...signature, ...ending]))
    }
    return signatures
  }

  /** The same for a miniscript or a taproot leaf. */
  signPath(index: number, path: ScriptPath, known: SigningData, wanted: number): Signatures {
    const { script: code, publicKeys, controlBlock } = path
    const scope: SignatureScope = controlBlock
      ? { version: 'taproot', code, publicKeys, leafHash: hashOfLeaf(code) }
      : { version: 'witness', code, publicKeys }
    return this.sign(index, scope, known, wanted)
  }

  /** The valid signatures that earlier signers of a multisig have left in an input. */
  present(index: number, conditions: SpendingConditions): Signatures {
    const signatures = new Map<string, Uint8Array>()
    if (conditions.form !== 'multisig') return signatures
    const { unlockingScript, witness } = this.#transaction.inputs[index] as TransactionInput
    const items = conditions.version === 'legacy' ? dataIn(unlockingScript) : witness.slice(1)
    for (const item of items.slice(0, conditions.needed)) {
      const digest = this.#digest(index, conditions, item.at(-1) ?? hashType.all)
      const signer =
        digest &&
        conditions.publicKeys.find((key) =>
          secp256k1.verify(item.subarray(0, -1), digest, key, der),
        )
      if (signer !== undefined) signatures.set(toHex(signer), item)
    }
    return signatures
  }

  #digest(
    index: number,
    { version, code, leafHash }: SignatureScope,
    type: number,
  ): Uint8Array | undefined {
    const spent = this.#spent[index] as TransactionOutput
    if (version === 'legacy') return legacySighash(this.#transaction, index, code, type)
    if (version === 'witness')
      return witnessSighash(this.#transaction, index, code, spent.value, type, this.#shared)
    // A taproot signature covers the coins of all inputs.
    if (this.#spent.includes(undefined)) return undefined
    const leaf = leafHash && { hash: leafHash, codeSeparator: noCodeSeparator }
    return taprootSighash(
      this.#transaction,
      index,
      spent,
      type,
      { annex: undefined, leaf },
      this.#shared,
    )
  }
}

/**
 * The private key of a taproot output (BIP341).
 * @param root the root of its script tree, if it has one
 */
export function taprootPrivateKey(privateKey: Uint8Array, root?: Uint8Array): Uint8Array {
  const [parity, ...internalKey] = secp256k1.getPublicKey(privateKey)
  const scalar = scalars.fromBytes(privateKey)
  // An x-only key means the point with even y, so negate the private key if y is odd.
  const even = parity === 2 ? scalar : scalars.neg(scalar)
  const tweak = taprootTweak(Uint8Array.from(internalKey), root)
  return scalars.toBytes(scalars.add(even, scalars.fromBytes(tweak)))
}

/**
 * Merges the multisig signatures in several versions of one transaction. Any other input is taken from
 * the first version that has signed it.
 */
export function withSignaturesOf(
  versions: readonly [Transaction, ...Transaction[]],
  spent: readonly TransactionOutput[],
): Transaction {
  const [first] = versions
  const inputs = first.inputs.map((input, index) => {
    const [some = input] = versions
      .flatMap((version) => version.inputs[index] ?? [])
      .filter(hasSatisfaction)
    const conditions = conditionsOf((spent[index] as TransactionOutput).lockingScript, {
      keys: [],
      redeemScript: dataIn(some.unlockingScript).at(-1),
      witnessScript: some.witness.at(-1),
    })
    if (conditions?.form !== 'multisig')
      return { ...input, unlockingScript: some.unlockingScript, witness: some.witness }
    const all = new Map(
      versions
        .filter((version) => index < version.inputs.length)
        .flatMap((version) => [...new Signer(version, spent).present(index, conditions)]),
    )
    return { ...input, ...satisfactionOf(conditions, usedSignatures(conditions, all)) }
  })
  return new Transaction({ ...first, inputs })
}
