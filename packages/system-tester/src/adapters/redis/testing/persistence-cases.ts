// The scripts of persistence.slow.test.ts. This code is the same for a real Redis and for one under Quorate.

import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'

type Config = { readonly [directive: string]: string }
type Fault = 'kill' | 'shutdown' | 'power-loss'

/** One server, through all its restarts. */
export interface Server {
  readonly port: number
  /** Does what the fault `snapshot` does. */
  snapshot(client: Client): Promise<void>
  /** Stops the server with the case's fault, and starts it again. */
  restart(client: Client): Promise<void>
  /** Waits for longer than `appendfsync everysec` needs to sync the file. */
  awaitSync(): Promise<void>
}

export interface Case {
  readonly config: Config
  readonly fault: Fault
  /** Returns what must be the same for both servers. */
  run(client: Client): Promise<unknown>
}

/** Only such a server accepts the fault `snapshot`. */
export const usesSnapshots = ({ save, appendonly }: Config) => save !== '' && appendonly !== 'yes'

/** Sends commands as text, and gives an error as its message. */
export class Client {
  readonly server: Server
  readonly #config: Config
  #redis: Redis | undefined

  constructor(server: Server, config: Config) {
    this.server = server
    this.#config = config
  }

  /** Sends the commands one at a time, and returns the last reply. */
  async send(...commands: readonly (string | readonly string[])[]): Promise<unknown> {
    let reply: unknown
    for (const command of commands) {
      const [name = '', ...args] = typeof command === 'string' ? command.split(' ') : command
      const redis = this.#redis ?? (await this.#connect())
      reply = await redis.call(name, args).catch((error: Error) => {
        if (error.name !== 'ReplyError') throw error
        return error.message
      })
    }
    return reply
  }

  /** Polls `INFO`, and tells whether it came to have the line. */
  async awaitInfo(line: string): Promise<boolean> {
    for (let attempt = 0; attempt < 600; attempt += 1) {
      if (String(await this.send('INFO persistence')).includes(`\n${line}\r`)) return true
      await sleep(50)
    }
    return false
  }

  async snapshot(): Promise<void> {
    await (usesSnapshots(this.#config) ? this.server.snapshot(this) : this.send('SAVE'))
  }

  async restart(): Promise<void> {
    await this.server.restart(this)
    this.close()
  }

  close(): void {
    this.#redis?.disconnect()
    this.#redis = undefined
  }

  async #connect(): Promise<Redis> {
    const { requirepass: password } = this.#config
    const redis = new Redis({
      host: '127.0.0.1',
      port: this.server.port,
      ...(password !== undefined && { password }),
      lazyConnect: true,
      retryStrategy: null,
    })
    await redis.on('error', () => {}).connect()
    this.#redis = redis
    return redis
  }
}

export async function resultOf({ config, run }: Case, server: Server): Promise<unknown> {
  const client = new Client(server, config)
  try {
    return await run(client)
  } finally {
    client.close()
  }
}

const script = "redis.call('incr', KEYS[1]) return redis.call('rpush', KEYS[2], ARGV[1])"
const scriptHash = createHash('sha1').update(script).digest('hex')

/** About half of the bytes that this adds to an append-only file are inside a MULTI. */
function write(client: Client, name: string): Promise<unknown> {
  return client.send(
    `SET string:${name} text`,
    'INCR counter',
    `SET expiring:${name} text EX 3600`,
    'MULTI',
    'DECRBY from 5',
    'INCRBY to 5',
    'EXEC',
    `HSET hash ${name} value`,
    ['SCRIPT', 'LOAD', script],
    `EVALSHA ${scriptHash} 2 scripted list ${name}`,
    'SELECT 1',
    `SET other:${name} text`,
    'SELECT 0',
    `SET last ${name}`,
  )
}

async function describeKey(client: Client, key: string): Promise<string> {
  const type = await client.send(`TYPE ${key}`)
  const read = { hash: `HGETALL ${key}`, list: `LRANGE ${key} 0 -1` }[String(type)] ?? `GET ${key}`
  const expires = Number(await client.send(`TTL ${key}`)) >= 0
  return `${String(await client.send(read))}${expires ? ', with a TTL' : ''}`
}

export type Contents = { readonly [key: string]: unknown }

async function contentsOf(client: Client): Promise<Contents> {
  const contents: Record<string, unknown> = {}
  for (const database of [1, 0])
    for (const key of (await client.send(`SELECT ${database}`, 'KEYS *')) as string[])
      contents[`${database}/${key}`] = await describeKey(client, key)
  return { ...contents, script: await client.send(`SCRIPT EXISTS ${scriptHash}`) }
}

async function contentsAfterRestart(client: Client): Promise<Contents> {
  await client.restart()
  return contentsOf(client)
}

/** The second restart shows whether the first has left files that the server can go on with. */
async function restartTwice(client: Client, hasSnapshot: boolean): Promise<Contents[]> {
  await write(client, 'first')
  if (hasSnapshot) await client.snapshot()
  await client.server.awaitSync()
  await write(client, 'second')
  const contents = await contentsAfterRestart(client)
  await write(client, 'third')
  return [contents, await contentsAfterRestart(client)]
}

const appendOnly = (appendfsync: string) => ({ appendonly: 'yes', appendfsync })
const modes = {
  off: { save: '' },
  snapshots: {},
  always: appendOnly('always'),
  everysec: appendOnly('everysec'),
  no: appendOnly('no'),
}

type Cases = { readonly [name: string]: Case }

function eachMode(fault: Fault): Cases {
  return Object.fromEntries(
    Object.entries(modes).map(([name, config]) => [
      name,
      { config, fault, run: (client: Client) => restartTwice(client, name !== 'off') },
    ]),
  )
}

/** A case that writes and takes a snapshot, sends the commands, and restarts. */
function afterSnapshot(config: Config, fault: Fault, ...commands: string[]): Case {
  return {
    config,
    fault,
    async run(client) {
      await write(client, 'first')
      await client.snapshot()
      return [await client.send(...commands), await contentsAfterRestart(client)]
    },
  }
}

const commands: Cases = {
  SAVE: afterSnapshot({}, 'power-loss', 'INCR counter', 'SAVE', 'INCR counter'),
  'SAVE while persistence is off': afterSnapshot(modes.off, 'shutdown', 'INCR counter'),
  FLUSHALL: afterSnapshot({}, 'kill', 'FLUSHALL', 'SET later text'),
  'FLUSHALL in a MULTI': afterSnapshot({}, 'kill', 'MULTI', 'FLUSHALL', 'SET later text', 'EXEC'),
  'FLUSHALL while persistence is off': afterSnapshot(modes.off, 'kill', 'FLUSHALL'),
  'FLUSHALL with an append-only file': afterSnapshot(
    modes.no,
    'kill',
    'FLUSHALL',
    'SET later text',
  ),
  FLUSHDB: afterSnapshot({}, 'kill', 'FLUSHDB'),
  'a key expires although the server restarts': {
    config: {},
    fault: 'shutdown',
    async run(client) {
      await client.send('SET brief text PX 300', 'SET lasting text EX 3600')
      await client.restart()
      await sleep(301)
      return contentsOf(client)
    },
  },
}

/** One command makes all three changes, so that no snapshot can come between them. */
async function reachSavePoint(client: Client): Promise<boolean> {
  await client.send('MSET a 1 b 2 c 3')
  return client.awaitInfo('rdb_changes_since_last_save:0')
}

async function authenticates(client: Client): Promise<unknown> {
  const contents = await restartTwice(client, true)
  return [contents, await client.send('RESET', 'GET counter')]
}

const requirepass = 'a "secret"'

/** What a program does that makes sure of its server's persistence when it starts. */
function asksAndSets(config: Config, ...sets: string[][]): Case {
  return {
    config,
    fault: 'shutdown',
    async run(client) {
      const replies = [await client.send('CONFIG GET save')]
      for (const words of sets) replies.push(await client.send(['CONFIG', 'SET', ...words]))
      await client.send('SET later text')
      return [replies, await contentsAfterRestart(client), await client.send('CONFIG GET sav?')]
    },
  }
}

const directives: Cases = {
  'CONFIG with the defaults': asksAndSets({}, ['dbfilename', 'dump.rdb']),
  'CONFIG with save points': asksAndSets({ save: '900 1' }, ['save', '900 1']),
  'CONFIG with an append-only file': asksAndSets(modes.everysec, ['appendonly', 'YES']),
  'CONFIG with both': asksAndSets({ ...modes.everysec, save: '900 1' }, ['save', '900 1']),
  'CONFIG that turns snapshots off': asksAndSets({}, ['save', '']),
  'CONFIG with a snapshot only at a shutdown': asksAndSets({
    save: '',
    'shutdown-on-sigterm': 'save',
  }),
  'save 1 1': {
    config: { save: '1 1' },
    fault: 'power-loss',
    run: async (client) => [await reachSavePoint(client), await contentsAfterRestart(client)],
  },
  'too few changes for a save point': {
    config: { save: '3600 1 1 3' },
    fault: 'kill',
    async run(client) {
      const isSaved = await reachSavePoint(client)
      await client.send('SET later text')
      await client.server.awaitSync()
      return [isSaved, await contentsAfterRestart(client)]
    },
  },
  'requirepass and a kill': { config: { requirepass }, fault: 'kill', run: authenticates },
  'requirepass and a shutdown': { config: { requirepass }, fault: 'shutdown', run: authenticates },
  'requirepass and an append-only file': {
    config: { requirepass, ...modes.always },
    fault: 'power-loss',
    run: authenticates,
  },
}

/** A further server costs less than a further seed, and gives cuts of its own. */
function withCopies(cases: Cases, ...names: string[]): Cases {
  const copies = names.flatMap((name) => [2, 3, 4].map((copy) => [`${name} ${copy}`, cases[name]]))
  return { ...cases, ...Object.fromEntries(copies) }
}

/** The cases of a group run at the same time, each on a server of its own. */
export const groups = {
  kill: eachMode('kill'),
  shutdown: eachMode('shutdown'),
  'power-loss': withCopies(eachMode('power-loss'), 'everysec', 'no'),
  commands,
  directives,
}

export type Group = keyof typeof groups
