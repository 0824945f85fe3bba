/** The processor time of the regtest node and of `bitcoin verify`, including all threads and the start of Node.js. */
import { type ChildProcess, fork } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { encodeHeader, headerBytes, headerOffset, regtest } from '@quorate/bitcoin-rules'
import { secondsText } from '@quorate/primitives/quantity'
import { sized } from '../size.ts'
import { launcher, newFolder } from './installation.ts'

const address = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'
/** Makes the command's process report its processor time on request. */
const probe = 'data:text/javascript,process.on("message", () => process.send(process.cpuUsage()))'

export async function measure(): Promise<void> {
  await measureNode()
  await measureHeaders()
}

async function measureNode(): Promise<void> {
  const { child, printed, lap } = await start('--port', '0', '--seed', '1')
  const headers = { authorization: `Basic ${btoa(`${printed.user}:${printed.password}`)}` }
  const call = async (method: string, ...params: unknown[]) => {
    const response = await fetch(printed.url, {
      method: 'POST',
      headers,
      body: JSON.stringify({ method, params }),
    })
    const answer = await response.text()
    if (!response.ok) throw new Error(answer)
  }
  try {
    await call('getblockcount')
    await lap('start to first answer')
    await call('generatetoaddress', 432, address)
    await lap('432 blocks')
    for (let i = 0; i < 100; i += 1) await call('faucet', address, 0.001)
    await lap('100 payments of the faucet')
    await call('generatetoaddress', sized(10_000, 10), address)
    await lap('10,000 more blocks')
  } finally {
    child.kill('SIGKILL')
  }
}

async function measureHeaders(): Promise<void> {
  const [file, count] = [join(newFolder(), 'headers.bin'), sized(1_000_000, 100)]
  writeFileSync(file, minedHeaders(count))
  const { child, printed, lap } = await start('verify', file)
  await lap(`${printed.verified.toLocaleString('en')} headers verified`)
  child.kill('SIGKILL')
}

/** Runs `quorate bitcoin` until it has printed its JSON. */
async function start(...words: string[]) {
  const child: ChildProcess = fork(
    join(launcher, '../../bundle/main.js'),
    ['bitcoin', ...words, '--json'],
    {
      execArgv: ['--import', probe],
      stdio: ['ignore', 'pipe', 'ignore', 'ipc'],
    },
  )
  const [text] = await once(child.stdout as Readable, 'data')
  let usedMicros = 0
  const lap = async (what: string) => {
    child.send('time')
    const [{ user, system }] = await once(child, 'message')
    process.stdout.write(
      `${what.padEnd(30)}${secondsText(user + system - usedMicros, { decimals: 2 })}\n`,
    )
    usedMicros = user + system
  }
  return { child, printed: JSON.parse(String(text)), lap }
}

/** A regtest chain with one header per second, starting at its genesis block. */
function minedHeaders(count: number): Buffer {
  const all = Buffer.alloc(count * headerBytes)
  const header = Buffer.from(encodeHeader(regtest.genesis.header))
  const digest = () => hash('sha256', hash('sha256', header, 'buffer'), 'buffer')
  const raise = (offset: number) => header.writeUInt32LE(header.readUInt32LE(offset) + 1, offset)
  for (let height = 0; height < count; height += 1) {
    let id = digest()
    // The target begins with 0x7f.
    for (; id.readUInt8(31) >= 0x7f; id = digest()) raise(headerOffset.nonce)
    header.copy(all, height * headerBytes)
    header.writeUInt32LE(4, headerOffset.version)
    id.copy(header, headerOffset.previous)
    raise(headerOffset.time)
  }
  return all
}
