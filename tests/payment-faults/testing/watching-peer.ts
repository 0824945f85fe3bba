import { createHmac, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { type Block, frameOf, integer, listOf, mineBlock, withLength } from './wire.ts'

const spacingSeconds = 600
const firstTimeSeconds = 1_700_000_000
const blockType = 2

export function genesisBlock(): Block {
  const text = Buffer.from(`Quorate targetSpacingSeconds=${spacingSeconds} ${'5'.repeat(32)}`)
  const script = Buffer.concat([Buffer.from('04ffff001d0104', 'hex'), withLength(text)])
  const nobody = Buffer.concat([withLength(Buffer.alloc(33)), Buffer.of(0xac)])
  return mineBlock(Buffer.alloc(32), firstTimeSeconds, script, nobody, 1)
}

/** The only other node of a network. It serves a chain of at most 16 blocks, and notes the payments that it hears of. */
export class WatchingPeer {
  readonly chain: Block[]
  /** The txids or wtxids of the transactions that were announced to it. */
  readonly announced = new Set<string>()
  readonly #nonce = randomBytes(8)
  readonly #server = createServer((socket) => this.#serve(socket))
  readonly #sockets = new Set<Socket>()

  static async open(chain: readonly Block[]): Promise<WatchingPeer> {
    const peer = new WatchingPeer(chain)
    await once(peer.#server.listen(0, '127.0.0.1'), 'listening')
    return peer
  }

  private constructor(chain: readonly Block[]) {
    this.chain = [...chain]
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  get height(): number {
    return this.chain.length - 1
  }

  mine(payTo: Buffer): void {
    const height = this.height + 1
    const script = Buffer.of(0x50 + height, 0x51)
    const time = firstTimeSeconds + height * spacingSeconds
    this.chain.push(mineBlock(this.#tip.hash, time, script, payTo))
    for (const socket of this.#sockets) this.#announceTip(socket)
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  get #tip(): Block {
    return this.chain.at(-1) as Block
  }

  #announceTip(socket: Socket): void {
    socket.write(frameOf('inv', listOf([Buffer.concat([integer(blockType, 4), this.#tip.hash])])))
  }

  #serve(socket: Socket): void {
    let unread = Buffer.alloc(0)
    let theirNonce: Buffer = Buffer.alloc(0)
    let heartbeat: NodeJS.Timeout | undefined
    const send = (command: string, ...parts: Buffer[]) =>
      socket.write(frameOf(command, Buffer.concat(parts)))
    const handlers: Record<string, (payload: Buffer) => void> = {
      version: (payload) => {
        theirNonce = payload.subarray(72, 80)
        send('version', this.#version())
        send('verack')
      },
      verack: () => {
        const introduce = () => send('nodeinfo', this.#nodeInfo(theirNonce))
        introduce()
        heartbeat = setInterval(introduce, 1_000)
        this.#sockets.add(socket)
        this.#announceTip(socket)
      },
      ping: (payload) => send('pong', payload),
      getheaders: (payload) => {
        const known = this.chain.findLastIndex(({ hash }) => payload.includes(hash))
        const missing = this.chain.slice(Math.max(0, known) + 1)
        send('headers', listOf(missing.map(({ header }) => Buffer.concat([header, Buffer.of(0)]))))
      },
      getdata: (payload) => {
        for (const { hash, bytes } of this.chain) if (payload.includes(hash)) send('block', bytes)
      },
      inv: (payload) => {
        for (let at = 1; at < payload.length; at += 36) {
          const id = Buffer.from(payload.subarray(at + 4, at + 36)).reverse()
          if (payload.readUInt32LE(at) !== blockType) this.announced.add(id.toString('hex'))
        }
      },
    }
    socket.setNoDelay(true)
    // The node is killed in many cases.
    socket.on('error', () => {})
    socket.on('close', () => {
      clearInterval(heartbeat)
      this.#sockets.delete(socket)
    })
    socket.on('data', (bytes: Buffer) => {
      unread = Buffer.concat([unread, bytes])
      while (unread.length >= 24 && unread.length >= 24 + unread.readUInt32LE(16)) {
        const end = 24 + unread.readUInt32LE(16)
        handlers[unread.toString('latin1', 4, 16).replaceAll('\0', '')]?.(unread.subarray(24, end))
        unread = unread.subarray(end)
      }
    })
  }

  #version(): Buffer {
    return Buffer.concat([
      integer(70_016, 4),
      integer(9, 8),
      integer(nowSeconds(), 8),
      Buffer.alloc(52),
      this.#nonce,
      withLength(Buffer.from('/judge/')),
      integer(this.height, 4),
      Buffer.of(1),
    ])
  }

  #nodeInfo(theirNonce: Buffer): Buffer {
    return Buffer.concat([
      withLength((this.chain[0] as Block).bytes),
      withLength(Buffer.from('judge')),
      integer(0, 2),
      createHmac('sha256', 'side ').update(this.#nonce).update(theirNonce).digest().reverse(),
      integer(nowSeconds(), 8),
      Buffer.of(1),
      this.#tip.hash,
      integer(this.height, 4),
    ])
  }
}

function nowSeconds(): number {
  return Math.floor(Date.now() / 1_000)
}
