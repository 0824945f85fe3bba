import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Regtest } from './regtest.ts'
import type {
  BitcoinJs,
  KeyFactory,
  Payment,
  Psbt,
  RegtestUtils,
  Signer,
} from './testing/bitcoinjs.ts'
import { client, missingClients } from './testing/installed-client.ts'
import type { Answer } from './testing/started.ts'

const missing = missingClients('bitcoinjs-lib', 'regtest-client', 'ecpair', 'tiny-secp256k1')

describe.skipIf(missing !== '')(`bitcoinjs-lib with regtest-client${missing}`, () => {
  let regtest: Regtest
  let utils: RegtestUtils
  let bitcoin: BitcoinJs
  let keys: KeyFactory

  beforeAll(async () => {
    regtest = await Regtest.start()
    const { RegtestUtils } = client<{
      readonly RegtestUtils: new (options: { readonly APIURL: string }) => RegtestUtils
    }>('regtest-client')
    utils = new RegtestUtils({ APIURL: regtest.regtestClientUrl })
    bitcoin = client('bitcoinjs-lib')
    const ecc = client<object>('tiny-secp256k1')
    bitcoin.initEccLib(ecc)
    const { ECPairFactory } = client<{ ECPairFactory(ecc: object): KeyFactory }>('ecpair')
    keys = ECPairFactory(ecc)
  })
  afterAll(async () => await regtest.stop())

  const newKey = () => keys.makeRandom({ network: utils.network })
  const pay = (kind: keyof BitcoinJs['payments'], options: object): Payment =>
    bitcoin.payments[kind]({ network: utils.network, ...options })
  const hexOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

  /** Gets a coin from the faucet, and starts a transaction that spends it and has no outputs yet. */
  async function spending(payment: Payment, input: object = {}): Promise<Psbt> {
    const { txId, vout } = await utils.faucetComplex(Buffer.from(payment.output), 100_000)
    const isTaproot = payment.output[0] === 0x51
    const coin = isTaproot
      ? { witnessUtxo: { script: payment.output, value: 100_000n } }
      : { nonWitnessUtxo: Buffer.from((await utils.fetch(txId)).txHex, 'hex') }
    const { network } = utils
    return new bitcoin.Psbt({ network }).addInput({ hash: txId, index: vout, ...coin, ...input })
  }

  /** Adds an output and signs. */
  function finished(psbt: Psbt, signers: readonly Signer[], address: string) {
    psbt.addOutput({ address, value: 90_000n })
    for (const signer of signers) psbt.signInput(0, signer)
    return psbt.finalizeAllInputs().extractTransaction()
  }

  /** Sends the transaction, mines a block, and checks that the coin arrived. */
  async function arrives(psbt: Psbt, signers: readonly Signer[]): Promise<void> {
    const { address } = pay('p2wpkh', { pubkey: newKey().publicKey })
    const transaction = finished(psbt, signers, address)
    const txId = transaction.getId()
    expect(await utils.broadcast(transaction.toHex())).toBe(txId)
    await utils.verify({ txId, address, vout: 0, value: 90_000 })
    await utils.mine(1)
    const height = await utils.height()
    expect(await utils.unspents(address)).toEqual([{ txId, vout: 0, value: 90_000, height }])
  }

  /** A taproot output with two scripts, and an input that spends it with one of them. */
  function lockedByScript(words: string): { readonly payment: Payment; readonly input: object } {
    const script = bitcoin.script.fromASM(words)
    const other = bitcoin.script.fromASM(`${hexOf(newKey().publicKey.subarray(1))} OP_CHECKSIG`)
    const payment = pay('p2tr', {
      internalPubkey: newKey().publicKey.subarray(1),
      scriptTree: [{ output: other }, { output: script }],
      redeem: { output: script, redeemVersion: 0xc0 },
    })
    const controlBlock = payment.witness?.at(-1)
    return { payment, input: { tapLeafScript: [{ leafVersion: 0xc0, script, controlBlock }] } }
  }

  test.for(['p2pk', 'p2pkh', 'p2wpkh'] as const)('single key: %s', async (kind) => {
    const key = newKey()
    await arrives(await spending(pay(kind, { pubkey: key.publicKey })), [key])
  })

  test('2-of-3 multisig: bare, P2SH, P2WSH and P2SH-P2WSH', async () => {
    const owners = [newKey(), newKey(), newKey()] as const
    const redeem = pay('p2ms', { m: 2, pubkeys: owners.map(({ publicKey }) => publicKey) })
    const witness = pay('p2wsh', { redeem })
    const script = redeem.output
    for (const [payment, input] of [
      [redeem, {}],
      [pay('p2sh', { redeem }), { redeemScript: script }],
      [witness, { witnessScript: script }],
      [pay('p2sh', { redeem: witness }), { redeemScript: witness.output, witnessScript: script }],
    ] as const) {
      await arrives(await spending(payment, input), [owners[0], owners[2]])
    }
  })

  test('a PSBT round-trips through a node wallet, and both sides finalize it identically', async () => {
    const key = newKey()
    const address = await regtest.rpc<string>('getnewaddress')
    const { pubkey } = await regtest.rpc<Answer>('getaddressinfo', address)
    const redeem = pay('p2ms', { m: 2, pubkeys: [key.publicKey, Buffer.from(pubkey, 'hex')] })
    const draft = await spending(pay('p2wsh', { redeem }), { witnessScript: redeem.output })
    const half = await regtest.rpc<Answer>(
      'walletprocesspsbt',
      draft.addOutput({ address, value: 90_000n }).toBase64(),
    )
    const whole = bitcoin.Psbt.fromBase64(half.psbt).signInput(0, key)
    const { hex } = await regtest.rpc<Answer>('finalizepsbt', whole.toBase64())
    expect(hex).toBe(whole.finalizeAllInputs().extractTransaction().toHex())
    expect(await utils.broadcast(hex)).toHaveLength(64)
  })

  test('the faucet reports why it refuses to pay', async () => {
    const { output } = pay('p2wpkh', { pubkey: newKey().publicKey })
    await expect(utils.faucetComplex(Buffer.from(output), 1e15)).rejects.toThrow(
      'the faucet cannot pay',
    )
  })

  test('taproot key-path spend', async () => {
    const key = newKey()
    const internal = key.publicKey.subarray(1)
    const payment = pay('p2tr', { internalPubkey: internal })
    const tweaked = key.tweak(bitcoin.crypto.taggedHash('TapTweak', internal))
    await arrives(await spending(payment, { tapInternalKey: internal }), [tweaked])
  })

  test('taproot script-path spend, with two scripts', async () => {
    const key = newKey()
    const { payment, input } = lockedByScript(`${hexOf(key.publicKey.subarray(1))} OP_CHECKSIG`)
    await arrives(await spending(payment, input), [key])
  })

  test.for([
    { operation: 'OP_CHECKLOCKTIMEVERIFY', refusal: 'non-final' },
    { operation: 'OP_CHECKSEQUENCEVERIFY', refusal: 'non-BIP68-final' },
  ])('a coin with a timelock of ten blocks: $operation', async ({ operation, refusal }) => {
    const key = newKey()
    const isRelative = refusal === 'non-BIP68-final'
    const lock = isRelative ? 10 : (await utils.height()) + 10
    const number = isRelative ? 'OP_10' : hexOf(bitcoin.script.number.encode(lock))
    const { payment, input } = lockedByScript(
      `${number} ${operation} OP_DROP ${hexOf(key.publicKey.subarray(1))} OP_CHECKSIG`,
    )
    const psbt = await spending(payment, { ...input, sequence: isRelative ? lock : 0 })
    if (!isRelative) psbt.setLocktime(lock)
    const { address } = pay('p2pkh', { pubkey: key.publicKey })
    const transaction = finished(psbt, [key], address).toHex()
    await expect(utils.broadcast(transaction)).rejects.toThrow(refusal)
    await utils.mine(10)
    expect(await utils.broadcast(transaction)).toHaveLength(64)
  })
})
