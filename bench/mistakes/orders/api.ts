/** Records each order in Redis, and adds it to the stream that the worker reads. */
import { hasMistake } from '../catalog.ts'
import { connectRedis } from '../connect-redis.ts'
import { serveJson } from '../json-server.ts'

const submitScript = `
  redis.call('HSETNX', KEYS[1], ARGV[1], 'submitted')
  redis.call('XADD', KEYS[2], '*', 'order', ARGV[1])`

const redis = connectRedis()
const sha = (await redis.script('LOAD', submitScript)) as string

serveJson(Number(process.env.PORT), {
  /** Returns the error's message if Redis refuses the order. */
  submit: ({ id }: { id: number }) => submit(id).catch((error: Error) => error.message),
  list: () => redis.hgetall('states'),
})

async function submit(id: number): Promise<void> {
  try {
    await redis.evalsha(sha, 2, 'states', 'orders', id)
  } catch (error) {
    // A restart empties the script cache, even if Redis keeps its data.
    // Reported in https://github.com/express-rate-limit/rate-limit-redis/issues/144
    if (hasMistake('script-not-reloaded') || !String(error).includes('NOSCRIPT')) throw error
    await redis.eval(submitScript, 2, 'states', 'orders', id)
  }
}
