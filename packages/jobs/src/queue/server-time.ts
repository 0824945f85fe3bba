import type { Connection } from './redis-link.ts'

/** The time by the server's clock. The clocks of a command and of its workers may differ. */
export async function serverTimeMs(redis: Connection): Promise<number> {
  const [seconds, micros] = await redis.time()
  return Number(seconds) * 1000 + Number(micros) / 1000
}
