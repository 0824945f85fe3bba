// Quorate's own Raft as a node for `quorate test`, which serves the `lin-kv` workload. The Raft class does no I/O,
// so this program gives it a host that uses standard input and output. Copy it into a project that has Quorate:
//
//   npx quorate test --bin raft-node.mjs -w lin-kv --nodes 3 --for 30s --rate 30 --faults partition --fault-interval 3s
//
// The node does not survive `--faults kill`. Raft assumes that a node remembers its vote and its log after a crash,
// but this host keeps nothing on disk.
import { createInterface } from 'node:readline'
import { decode, encode } from 'quorate'
import { decodeResult, encodeCommand, KeyValueStore } from 'quorate/machines'
import { loadProtocol } from 'quorate/protocols'

const { node: Raft, requests } = await loadProtocol('raft')
const defaults = Object.entries(Raft.schema.parameters).map(([name, { initial }]) => [
  name,
  initial,
])
const parameters = {
  ...Object.fromEntries(defaults),
  electionTimeoutMs: 500,
  electionSpreadMs: 500,
}

const timers = new Map()
const waiting = new Map() // Clients' messages, by Raft's client number.
let raft, self, names
let written = 0
let durable = 0

const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }))
const answer = ({ src, body }, reply) => send(self, src, { ...reply, in_reply_to: body.msg_id })

// The host has no disk, so a record counts as durable as soon as the step that wrote it ends.
function step(handle) {
  handle()
  while (durable < written) {
    durable = written
    raft.durable(durable)
  }
}

function sendToPeer(to, message) {
  const data = Buffer.from(encode(Raft.schema.message, message)).toString('base64')
  send(self, names[to], { type: message.kind, data })
}

function reply({ client }, outcome) {
  const message = waiting.get(client)
  if (!waiting.delete(client)) return
  if (outcome.kind === 'done') answer(message, replyTo(decodeResult(outcome.result)))
  else if (outcome.leader === undefined)
    answer(message, { type: 'error', code: 11, text: outcome.reason })
  // The sender stays the same, so the leader answers the client directly.
  else send(message.src, names[outcome.leader], message.body)
}

function replyTo({ kind, value, swapped }) {
  if (kind === 'put') return { type: 'write_ok' }
  if (kind === 'compareAndSwap') return swapped ? { type: 'cas_ok' } : { type: 'error', code: 22 }
  return value === undefined
    ? { type: 'error', code: 20 }
    : { type: 'read_ok', value: JSON.parse(value) }
}

function commandOf(body) {
  const [key, value, from, to] = [body.key, body.value, body.from, body.to].map((one) =>
    JSON.stringify(one),
  )
  if (body.type === 'read') return requests.read(encodeCommand({ kind: 'get', key }), false)
  if (body.type === 'write') return requests.write(encodeCommand({ kind: 'put', key, value }))
  return requests.write(encodeCommand({ kind: 'compareAndSwap', key, expected: from, value: to }))
}

// Raft neither signs nor mines, so its host can leave out those methods.
const newHost = () => ({
  self: names.indexOf(self),
  nodes: [...names.keys()],
  peers: [...names.keys()].filter((node) => names[node] !== self),
  application: new KeyValueStore(),
  arena: new Map(),
  now: () => Math.floor(performance.now() * 1000),
  random: Math.random,
  send: sendToPeer,
  sendEagerly: sendToPeer,
  reply,
  replyEagerly: reply,
  persist: () => ++written,
  output() {},
  cancelTimer: (timer) => clearTimeout(timers.get(timer)),
  setTimer(timer, micros) {
    clearTimeout(timers.get(timer))
    timers.set(
      timer,
      setTimeout(() => step(() => raft.timeout(timer)), micros / 1000),
    )
  },
})

createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line)
  const { src, body } = message
  if (body.type === 'init') {
    self = body.node_id
    names = body.node_ids
    raft = new Raft(newHost(), parameters)
    step(() => raft.start())
    answer(message, { type: 'init_ok' })
  } else if (!raft) {
    // Raft tolerates lost messages, so those that arrive before init can be dropped.
  } else if (body.data !== undefined) {
    step(() =>
      raft.receive(
        names.indexOf(src),
        decode(Raft.schema.message, Buffer.from(body.data, 'base64')),
      ),
    )
  } else {
    // Each request is a session of its own, so Raft executes it at most once.
    const client = Number(src.slice(1)) * 2 ** 24 + body.msg_id
    waiting.set(client, message)
    step(() => raft.propose(commandOf(body), { client, sequence: 1 }))
  }
})
