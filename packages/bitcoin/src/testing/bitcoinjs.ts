/**
 * The subset of the types of bitcoinjs-lib, ecpair and regtest-client that the tests use: the packages are not
 * installed in every checkout.
 */

interface Network {
  readonly bech32: string
}

export interface Signer {
  readonly publicKey: Uint8Array
  sign(digest: Uint8Array): Uint8Array
  tweak(tweak: Uint8Array): Signer
}

export interface KeyFactory {
  makeRandom(options: { readonly network: Network }): Signer
}

export interface Payment {
  readonly address: string
  readonly output: Uint8Array
  readonly witness?: readonly Uint8Array[]
  readonly hash?: Uint8Array
}

interface SentTransaction {
  getId(): string
  toHex(): string
}

export interface Psbt {
  setLocktime(lockTime: number): Psbt
  addInput(input: object): Psbt
  addOutput(output: { readonly address: string; readonly value: bigint }): Psbt
  signInput(index: number, signer: Signer): Psbt
  toBase64(): string
  finalizeAllInputs(): Psbt
  extractTransaction(): SentTransaction
}

type MakePayment = (options: object) => Payment

export interface BitcoinJs {
  readonly Psbt: {
    new (options: { readonly network: Network }): Psbt
    fromBase64(text: string): Psbt
  }
  readonly payments: {
    readonly [kind in 'p2pk' | 'p2pkh' | 'p2wpkh' | 'p2sh' | 'p2wsh' | 'p2ms' | 'p2tr']: MakePayment
  }
  readonly script: {
    fromASM(text: string): Uint8Array
    readonly number: { encode(value: number): Uint8Array }
  }
  readonly crypto: { taggedHash(tag: string, bytes: Uint8Array): Uint8Array }
  initEccLib(ecc: object): void
}

interface Unspent {
  readonly txId: string
  readonly vout: number
  readonly value: number
}

export interface RegtestUtils {
  readonly network: Network
  faucetComplex(scriptPubKey: Buffer, satoshis: number): Promise<Unspent>
  fetch(id: string): Promise<{ readonly txHex: string }>
  broadcast(transaction: string): Promise<string>
  mine(count: number): Promise<readonly string[]>
  height(): Promise<number>
  unspents(address: string): Promise<readonly Unspent[]>
  verify(output: object): Promise<void>
}
