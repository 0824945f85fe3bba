/**
 * Serves feature flags from a cache, which follows Redis through a subscription. Redis may lose recent changes in a
 * crash, but the cache must eventually agree with Redis.
 */
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'

interface Change {
  readonly version: number
  readonly name: string
  readonly value: string
}

const setScript = `
  local version = redis.call('HINCRBY', KEYS[1], 'version', 1)
  redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
  redis.call('PUBLISH', 'changes', cjson.encode({ version = version, name = ARGV[1], value = ARGV[2] }))`

const redis = connectRedis()
const subscriber = connectRedis()
let cache: Awaited<ReturnType<typeof load>> = { version: 0, flags: {} }
let isLoaded = false
/** The changes that have arrived during the latest reload, until that reload ends. */
let backlog: Change[] | undefined

subscriber.on('ready', () => void reload())
subscriber.on('message', (_, message) => {
  const change: Change = JSON.parse(message)
  if (backlog) backlog.push(change)
  else apply(change)
})

serveJson(Number(process.env.PORT), {
  set: ({ name, value }: Change) => redis.eval(setScript, 1, 'flags', name, value),
  get: ({ name }: Change) => cache.flags[name],
  /** Returns the names of the flags on which the cache and Redis disagree. */
  async audit() {
    const { flags } = await load()
    return Object.keys({ ...flags, ...cache.flags }).filter(
      (name) => flags[name] !== cache.flags[name],
    )
  },
})

async function reload(): Promise<void> {
  // ioredis subscribes again by itself, but Redis does not repeat the messages that were published in between.
  if (hasMistake('no-reload') && isLoaded) return
  const changes: Change[] = []
  backlog = changes
  await subscriber.subscribe('changes')
  const loaded = await load()
  if (backlog !== changes) return
  // The version decreases when Redis restarts from an old snapshot, and Redis then uses the same versions again.
  if (!hasMistake('version-rollback') || loaded.version >= cache.version) cache = loaded
  for (const change of changes) apply(change)
  backlog = undefined
  isLoaded = true
}

async function load(): Promise<{ version: number; flags: Record<string, string> }> {
  const { version = 0, ...flags } = await redis.hgetall('flags')
  return { version: Number(version), flags }
}

function apply({ version, name, value }: Change): void {
  if (version <= cache.version) return
  cache.version = version
  cache.flags[name] = value
}
