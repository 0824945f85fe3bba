import { encodeTransaction, Transaction } from '@quorate/bitcoin-rules'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { addressOf } from '../keys/address.ts'
import { outputScript } from '../keys/output-scripts.ts'
import { keyPairOf } from '../keys/private-key.ts'
import { signed } from '../keys/signing.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { Regtest } from '../regtest.ts'
import { client, missingClients } from '../testing/installed-client.ts'

/** The subset of the clients' API that the test uses. They are forks of one another, and share it. */
interface ElectrumClient {
  readonly subscribe: NodeJS.EventEmitter
  connect(): Promise<void>
  close(): void
  server_version(name: string, version: string): Promise<[string, string]>
  blockchainHeaders_subscribe(): Promise<{ readonly height: number }>
  blockchainScripthash_subscribe(scriptHash: string): Promise<unknown>
  blockchainScripthash_getHistory(scriptHash: string): Promise<{ readonly height: number }[]>
  blockchainScripthash_listunspent(
    scriptHash: string,
  ): Promise<{ readonly tx_hash: string; readonly tx_pos: number; readonly value: number }[]>
  blockchainTransaction_broadcast(transaction: string): Promise<string>
}
type Maker = new (port: number, host: string, protocol: 'tcp') => ElectrumClient

const key = keyPairOf(new Uint8Array(32).fill(3))

describe.each([
  '@lily-technologies/electrum-client',
  '@mempool/electrum-client',
  'electrum-client',
])('%s', (name) => {
  const missing = missingClients(name)

  describe.skipIf(missing !== '')(`a wallet built on the client${missing}`, () => {
    let regtest: Regtest
    let electrum: ElectrumClient

    beforeAll(async () => {
      regtest = await Regtest.start({ seed: name })
      electrum = new (client<Maker>(name))(regtest.electrumPort, '127.0.0.1', 'tcp')
      await electrum.connect()
    })
    afterAll(async () => {
      electrum.close()
      await regtest.stop()
    })

    test('receives a payment, detects its confirmation, and pays', async () => {
      const scriptPubKey = outputScript('bech32m', key.publicKey)
      const scriptHash = scriptHashOf(scriptPubKey)
      const news = async (method: string) =>
        await new Promise<unknown[]>((resolve) => void electrum.subscribe.once(method, resolve))

      expect(await electrum.server_version('a wallet', '1.4')).toEqual(['Quorate', '1.4'])
      expect(await electrum.blockchainHeaders_subscribe()).toMatchObject({ height: 0 })
      await electrum.blockchainScripthash_subscribe(scriptHash)

      const arrived = news('blockchain.scripthash.subscribe')
      await regtest.faucet(addressOf(scriptPubKey, 'regtest') as string, 90_000)
      expect(await arrived).toMatchObject([scriptHash, expect.any(String)])
      const confirmed = news('blockchain.scripthash.subscribe')
      await regtest.mine()
      await confirmed
      const { height } = regtest
      expect(await electrum.blockchainScripthash_getHistory(scriptHash)).toMatchObject([{ height }])

      const [coin] = await electrum.blockchainScripthash_listunspent(scriptHash)
      if (coin === undefined) throw new Error('the payment is not there')
      const payment = new Transaction({
        version: 2,
        inputs: [
          {
            previousId: coin.tx_hash,
            previousIndex: coin.tx_pos,
            unlockingScript: new Uint8Array(0),
            sequence: 0xffff_fffd,
            witness: [],
          },
        ],
        outputs: [
          { value: coin.value - 500, lockingScript: outputScript('legacy', key.publicKey) },
        ],
        lockTime: 0,
      })
      const bytes = encodeTransaction(
        signed(payment, [{ ...coin, lockingScript: scriptPubKey }], () => ({ keys: [key] })),
      )
      const id = await electrum.blockchainTransaction_broadcast(Buffer.from(bytes).toString('hex'))
      expect(id).toBe(payment.id)
      await regtest.mine()
      expect(await electrum.blockchainScripthash_getHistory(scriptHash)).toHaveLength(2)
      expect(await electrum.blockchainScripthash_listunspent(scriptHash)).toEqual([])
    })
  })
})
