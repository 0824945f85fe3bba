// The tests of this file follow one network through its life, so they depend on their order.

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { eventually, type Joiner, Machine } from './testing/machine.ts'

const teacher = new Machine()
const student = new Machine()
let genesis: string
let alice: Record<'address' | 'endpoint' | 'pageUrl' | 'peerAddress', string>
let dave: Joiner

const pay = (payment: string, flags = '', machine = teacher) =>
  machine.json(`submit '${payment}' ${flags} --timeout 2min`)
const stateOf = async (txid: string, node: string, machine = teacher) =>
  (await machine.client(node).payment(txid))?.state
const spendable = async (node: string, machine = teacher) =>
  (await machine.client(node).status()).balance.spendable

async function rpc({ rpcUrl }: Joiner, method: string, ...params: unknown[]) {
  const { origin, username, password } = new URL(rpcUrl)
  const response = await fetch(origin, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa(`${username}:${password}`)}` },
    body: JSON.stringify({ id: 1, method, params }),
  })
  return (await response.json()) as { result: string; error: { message: string } | null }
}

beforeAll(async () => {
  const up = await teacher.json('up bitcoin --param targetSpacingSeconds=1 --detach')
  genesis = up.genesis
  alice = up.nodes[0]
  dave = await teacher.startNode(`--join ${alice.peerAddress} --name dave`)
})

afterAll(async () => {
  await teacher.remove()
  await student.remove()
})

test('only the printed links open the pages, and status prints them again', async () => {
  const body = `to=${dave.address}&amount=40`
  const refused = await fetch(`${alice.endpoint}/explorer/pay`, { method: 'POST', body })
  expect(refused.status).toBe(401)
  expect(await refused.text()).toContain('quorate status')
  expect((await teacher.client('alice').status()).pendingPayments).toBe(0)

  const [text, { nodes }] = await Promise.all([teacher.output('status'), teacher.json('status')])
  for (const [url, { pageUrl }] of [
    [alice.endpoint, alice],
    [dave.url, dave],
  ] as const) {
    expect((await fetch(pageUrl)).status).toBe(200)
    expect((await fetch(`${url}/api/blocks/tip/height`)).status).toBe(200)
    expect(text).toContain(pageUrl)
    expect(nodes).toContainEqual(expect.objectContaining({ url, pageUrl }))
  }
  const log = readFileSync(teacher.pathOf('node-0.log'), 'utf8')
  expect(log).not.toContain(new URL(alice.pageUrl).searchParams.get('token'))
})

test('a payment vanishes after a partition, which a joiner does not bridge', async () => {
  await expect
    .poll(async () => (await teacher.client('dave').status()).peers, eventually)
    .toHaveLength(3)
  expect(await teacher.output("chaos --partition 'alice|1,carol'")).toContain(
    'bob, carol, dave, and any other node',
  )
  const first = await pay('alice pays bob 40')
  const second = await pay('alice pays carol 40', '--node dave')
  expect(await stateOf(first.txid, 'dave')).toBeUndefined()
  expect(await stateOf(second.txid, 'alice')).toBeUndefined()
  expect(await teacher.output('status')).toMatch(/^The chain has forked after height \d+:/)

  expect(await teacher.output('chaos --heal')).toContain('is healed')
  const states = async () => [
    await stateOf(first.txid, 'alice'),
    await stateOf(second.txid, 'dave'),
  ]
  await expect.poll(states, eventually).toEqual(expect.arrayContaining(['confirmed', 'undone']))
  const status = await teacher.output('status')
  expect(status.includes('may still count')).toBe(status.includes('has forked after'))
  expect(status).toMatch(/Undone payments:\n {2}alice pays (bob|carol) 40/)
})

test('a payment with a nonce is made once, however often the command runs', async () => {
  const impatient = await teacher.run(
    "submit 'bob pays dave 3' --nonce 7 --await final --timeout 1s",
  )
  const [one, other] = await Promise.all(
    [8, 8].map((nonce) => pay('bob pays dave 3', `--nonce ${nonce}`)),
  )
  expect(one.txid).toBe(other.txid)
  const retried = await pay('bob pays dave 3', '--nonce 7')
  expect(retried.isRepeat).toBe(true)
  expect(impatient.stdout + impatient.stderr).toContain(retried.txid)
  expect(retried.txid).not.toBe(one.txid)
})

test.for([
  ['submit hello', 'PAYER pays PAYEE AMOUNT'],
  ["submit 'alice pays bob 5 #2'", 'PAYER pays PAYEE AMOUNT'],
  ["submit 'erin pays bob 5'", "needs the payer's key"],
  ["submit 'alice pays erin 5'", 'use an address, or one of alice, bob, carol, dave'],
  ["submit 'alice pays bcrt1qqq 5'", 'address'],
  ["submit 'alice pays bob -5'", 'is not an amount'],
  ['get alice --node 4', 'a number up to 3'],
  ['get alice --final', '--final does not apply'],
  ['put a b', 'has a Bitcoin network'],
  ['backup a --from quorate-data', 'has a Bitcoin network'],
  ['chaos --partition alice|bob', 'carol is on no side'],
  ['chaos --heal --data quorate-data/bob', 'only one node'],
  ['up raft', 'has the data of a Bitcoin network'],
  ['up --param targetSpacingSeconds=2', 'fixes targetSpacingSeconds=1'],
  ['down --data quorate-data/dave', 'Ctrl-C'],
  ['bitcoin --data quorate-data', "one node's directory"],
  ['bitcoin --join ALICE --seed 1', '--seed is for a regtest node'],
  ['bitcoin --join ALICE --name Alice', 'belongs to the initial node alice'],
  ['bitcoin --join ALICE --name dave', 'another name with --name'],
] as const)('`%s` is refused in one line', async ([line, reason]) => {
  await teacher.expectRefusal(line.replace('ALICE', alice.peerAddress), reason)
})

test('a payment of more than the balance is refused', async () => {
  expect(await teacher.run("submit 'alice pays bob 1000000'")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^Refused: /),
  })
})

test('a late node mines, and pays with its reward', async () => {
  expect(dave.genesis).toBe(genesis)
  await expect.poll(() => spendable('dave'), eventually).toBeGreaterThan(0)
  const { txid } = await pay(`dave pays ${alice.address} 0.25`, '--data quorate-data/dave')
  await expect.poll(() => stateOf(txid, 'alice'), eventually).toBe('confirmed')
})

let latecomer: Joiner

test('the initial nodes stop, and another node still joins', async () => {
  expect(await teacher.output('down')).toContain('The network goes on with dave.')
  latecomer = await student.startNode(`--join ${dave.peerAddress} --name bob --hashes-per-second 0`)
  expect(latecomer.genesis).toBe(genesis)
  await pay(`carol pays ${latecomer.address} 7`, '--node dave')
  await expect.poll(() => student.output('get bob'), eventually).toBe('7\n')
})

test('a name in the chain is shown, but cannot be paid', async () => {
  expect(await student.output("get '' --prefix")).toMatch(
    new RegExp(`^${alice.address}\t[\\d.]+\t\\(calls itself "alice"\\)$`, 'm'),
  )
  await student.expectRefusal("submit 'bob pays alice 1'", "has no node 'alice'")
})

test('kill -9 loses no key and no acknowledged payment, and a forged copy of the payment is refused', async () => {
  // The latecomer does not mine and now has no peer, so only its own disk has the payment.
  await teacher.output("chaos --partition 'dave|rest'")
  const { id } = await student.client('bob').pay(student.pathOf('bob'), alice.address, 100_000_000)
  latecomer.process.kill('SIGKILL')
  await latecomer.result
  const again = await student.startNode(`--data ${latecomer.data} --hashes-per-second 0`)
  expect(again.address).toBe(latecomer.address)
  expect(await stateOf(id, 'bob', student)).toBe('pending')

  const { result: signed } = await rpc(again, 'getrawtransaction', id)
  // The output of one coin goes to another key.
  const forged = signed.replace(/(?<=00e1f50500000000160014).{40}/, '11'.repeat(20))
  expect((await rpc(dave, 'sendrawtransaction', forged)).error?.message).toMatch(/script-verify/)

  expect(await teacher.output('chaos --heal')).toContain('is healed')
  await expect.poll(() => stateOf(id, 'dave'), eventually).toBe('confirmed')
})

test('a joiner stops on Ctrl-C, and says how to start it again', async () => {
  dave.process.kill('SIGINT')
  const { exitCode, stderr } = await dave.result
  expect(stderr).toMatch(/Mining at 1,000 hashes.*quorate bitcoin --data quorate-data\/dave\n$/s)
  expect(exitCode).toBe(0)
})
