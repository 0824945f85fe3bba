import {
  appendFileSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { pageLink, readText } from './explorer/testing/node-page.ts'
import { DismissedAlerts } from './network/dismissed-alerts.ts'
import { NetworkClient } from './network/network-client.ts'
import { openStoredNode } from './network/stored-node.ts'
import { Regtest } from './regtest.ts'
import { networkFile } from './storage/network-file.ts'
import { replacementOf } from './storage/replace-file.ts'
import { mineAtOnce } from './testing/backdated-network.ts'
import {
  agreed,
  joinNetwork,
  mineBlocks,
  newDirectory,
  signedPayment,
  startNetwork,
  startNode,
} from './testing/private-network.ts'
import { coin, eventually, someone } from './testing/started.ts'

/** Makes writes to a file fail as on a full disk. @returns a function that makes room again */
function fillDisk(path: string): () => void {
  renameSync(path, `${path}.kept`)
  symlinkSync('/dev/full', path)
  return () => renameSync(`${path}.kept`, path)
}

/** The directory of a new network's node, opened without its ports. */
async function newStoredNode() {
  const [alice] = await startNetwork({ names: ['alice'] })
  await alice.stop()
  const stored = await openStoredNode(alice.directory)
  onTestFinished(stored.close)
  return stored
}

describe.skipIf(process.platform !== 'linux')('on a full disk (needs Linux)', () => {
  test('no interface pays, and the same form pays once when there is room', async () => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const { directory } = alice
    const makeRoom = fillDisk(join(directory, 'transactions.jsonl'))
    const message = `cannot use ${directory}: the disk is full`
    const refusal = { name: 'PaymentRefused', message }
    await expect(alice.pay(someone, coin, 'form')).rejects.toMatchObject(refusal)
    const client = new NetworkClient(directory)
    await expect(client.pay(directory, someone, coin)).rejects.toMatchObject(refusal)
    await expect(alice.rpc('sendtoaddress', someone, 1)).rejects.toThrow(message)
    await expect(alice.rpc('send', [{ [someone]: 1 }])).rejects.toThrow(message)
    expect(await alice.rpc('getrawmempool')).toEqual([])
    makeRoom()
    const { id } = await alice.pay(someone, coin, 'form')
    expect(await alice.rpc('getrawmempool')).toEqual([id])
  })

  test('a payment that is stored succeeds, and its other records are written later', async () => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const makeRoom = fillDisk(join(alice.directory, 'keys.jsonl'))
    const id = await alice.rpc('sendtoaddress', someone, 1, 'rent')
    await expect(alice.pay(someone, coin)).rejects.toThrow('the disk is full')
    makeRoom()
    await alice.stop()
    const again = await startNode({ directory: alice.directory })
    expect(await again.rpc('getrawmempool')).toEqual([id])
    expect(await again.rpc('gettransaction', id)).toMatchObject({ comment: 'rent' })
  })

  test('regtest neither pays nor issues an address, and never issues one twice', async () => {
    const directory = dirname(newDirectory())
    const before = await Regtest.start({ directory })
    await before.faucet(await before.rpc('getnewaddress'), coin)
    await before.mine()
    const makeRoom = fillDisk(join(directory, 'regtest/keys.jsonl'))
    await expect(before.rpc('getnewaddress')).rejects.toThrow('the disk is full')
    const makeRoomForPayments = fillDisk(join(directory, 'regtest/transactions.jsonl'))
    await expect(before.faucet(someone, coin)).rejects.toThrow('the disk is full')
    expect(await before.rpc('getrawmempool')).toEqual([])
    makeRoom()
    makeRoomForPayments()
    const address = await before.rpc('getnewaddress')
    await before.stop()
    const after = await Regtest.start({ directory })
    expect(await after.rpc('getnewaddress')).not.toBe(address)
    await after.stop()
  })

  test('a wallet call that the disk refuses has no effect', async () => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const makeRoom = fillDisk(join(alice.directory, 'keys.jsonl'))
    await expect(alice.rpc('setlabel', someone, 'shop')).rejects.toThrow('the disk is full')
    await expect(alice.rpc('createwallet', 'shop')).rejects.toThrow('the disk is full')
    makeRoom()
    expect(await alice.rpc('listlabels')).not.toContain('shop')
    expect(await alice.rpc('createwallet', 'shop')).toMatchObject({ name: 'shop' })
  })

  test('a package says of each transaction whether the disk has refused it', async () => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const { hex } = await signedPayment(alice)
    fillDisk(join(alice.directory, 'transactions.jsonl'))
    const result = await alice.rpc<{ 'tx-results': object }>('submitpackage', [hex])
    expect(Object.values(result['tx-results'])).toMatchObject([
      { error: expect.stringContaining('the disk is full') },
    ])
    expect(await alice.rpc('getrawmempool')).toEqual([])
  })

  test('an alert stays if the disk refuses to store that it is dismissed', async () => {
    const stored = await newStoredNode()
    const directory = stored.directory.path
    symlinkSync('/dev/full', replacementOf(join(directory, networkFile)))
    const alerts = new DismissedAlerts(stored)
    expect(() => alerts.add('00'.repeat(32))).toThrow(`cannot use ${directory}: the disk is full`)
    expect(alerts.all).toEqual([])
  })

  test('a request that waits for blocks that cannot be stored has an unknown outcome', async () => {
    const stored = await newStoredNode()
    stored.directory.logs.fail({ code: 'ENOSPC' })
    mineAtOnce(stored.node)
    await expect(stored.node.settled()).rejects.toThrow(
      /disk is full.*not known whether this request/,
    )
  })

  test('a node whose sync fails says that the outcome is unknown, and stops', async () => {
    const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
    const path = join(alice.directory, 'transactions.jsonl')
    // This device takes every write, and fails every sync.
    rmSync(path)
    symlinkSync('/dev/null', path)
    const doubt = /the node has stopped\. It is not known whether payment [0-9a-f]{64} was made/
    const form = { method: 'POST', body: `key=form&to=${someone}&amount=1` }
    expect(await (await fetch(pageLink(alice, '/explorer/pay'), form)).text()).toMatch(doubt)
    await expect(alice.pay(someone, coin, 'form')).rejects.toThrow(doubt)
    await expect(alice.ended).rejects.toThrow(doubt)
    expect([alice.node.machine.pool.size, bob.node.machine.pool.size]).toEqual([0, 0])
  })
})

test('a form pays once, at the same time, after a block and after restarts', async () => {
  let [alice] = await startNetwork({ names: ['alice'] })
  const press = async () => (await alice.pay(someone, coin, 'form')).id
  const ids = await Promise.all([press(), press()])
  mineBlocks(alice, 1)
  for (let restarts = 0; restarts < 2; restarts += 1) {
    await alice.stop()
    alice = await startNode({ directory: alice.directory })
    ids.push(await press())
  }
  expect(new Set(ids).size).toBe(1)
  expect((await alice.pay(someone, 2 * coin, 'form')).id).not.toBe(ids[0])
})

test('payments of the page and of JSON-RPC at the same time take different coins', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const ids = await Promise.all(
    Array.from({ length: 10 }, (_, index) =>
      index % 2
        ? alice.rpc('sendtoaddress', someone, 1)
        : alice.pay(someone, coin).then(({ id }) => id),
    ),
  )
  expect(new Set(await alice.rpc<string[]>('getrawmempool'))).toEqual(new Set(ids))
  expect(new Set(ids).size).toBe(10)
})

test('a payment whose coins another payment takes during the sync is reported as undone', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const other = await alice.pay(someone, 2 * coin)
  const transaction = alice.node.transaction(other.id)
  const { mempool } = alice.node.machine
  for (const entry of mempool.pool.values()) mempool.evict(entry)
  await alice.rpc('abandontransaction', other.id)
  const paying = alice.pay(someone, coin)
  alice.node.resubmit(transaction ? [transaction] : [])
  const { id, ...payment } = await paying
  expect(payment).toMatchObject({ state: 'undone', conflict: other.id })
  expect(alice.ownPayments().map((own) => own.id)).toContain(id)
  expect(alice.status().undonePayments).toMatchObject([{ id }])
})

test('a directory whose logs 0.8 continued after torn writes opens whole', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const { id } = await alice.pay(someone, coin)
  const { spendable } = alice.status().balance
  await alice.stop()
  for (const name of ['keys.jsonl', 'transactions.jsonl']) {
    const path = join(alice.directory, name)
    const text = readFileSync(path, 'utf8')
    writeFileSync(path, text.replace(/^(.{20}).*$/gm, '$1$&'))
  }
  const again = await startNode({ directory: alice.directory })
  expect(await again.rpc('getrawmempool')).toEqual([id])
  expect(await again.rpc('getbalance')).toBe(spendable / coin)
})

test('a wallet opens if 0.8 has lost the import of a descriptor that issued an address', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  await alice.rpc('createwallet', 'shop', false, true)
  await alice.stop()
  const issued = JSON.stringify({ wallet: 'shop', kind: 'issued', type: 'bech32', isChange: false })
  appendFileSync(join(alice.directory, 'keys.jsonl'), `{"wallet":"shop","kind":"imp${issued}\n`)
  const again = await startNode({ directory: alice.directory })
  expect(again.status().balance.spendable).toBeGreaterThan(0)
})

test('a node with damaged blocks says how to download them again, and waits for them', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const dave = await joinNetwork(alice)
  const { id } = await alice.pay(dave.address, coin)
  await eventually(() => dave.payment(id)?.state).toBe('pending')
  mineBlocks(alice, 1)
  await agreed(alice, dave)
  await dave.stop()
  const { directory } = dave
  truncateSync(join(directory, 'blocks/log'), 0)
  await expect(startNode({ directory })).rejects.toThrow(
    `delete the folder ${join(directory, 'blocks')}, and the node downloads the blocks again`,
  )
  rmSync(join(directory, 'blocks'), { recursive: true })
  alice.setOnline(false)
  const again = await startNode({ directory })
  await expect(again.pay(someone, coin / 2)).rejects.toThrow('still downloading')
  expect(await readText(again, `/tx/${id}`)).toContain('cannot tell yet')
  alice.setOnline(true)
  await eventually(() => again.status().download).toBeUndefined()
  expect(again.status().balance.spendable).toBe(coin)
})
