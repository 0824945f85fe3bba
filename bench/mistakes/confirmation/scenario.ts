import { join } from 'node:path'
import { createRealServer, type RealServer } from './real-server.ts'

/** Starts a script, whose path is relative to `bench/mistakes`, with these additional variables. */
export type Launch = (script: string, variables?: object) => Promise<RealServer>

/** Starts the `redis-server` on the `PATH`, with these additional flags. */
export type LaunchRedis = (...flags: string[]) => Promise<RealServer>

/** Provokes one mistake on real Node.js. Returns the wrong behaviour, or undefined if the behaviour was right. */
export type Scenario = (launch: Launch, launchRedis: LaunchRedis) => Promise<string | undefined>

export async function runScenario(scenario: Scenario, mistake = ''): Promise<string | undefined> {
  // The clients run in this process, and the servers inherit the variable.
  process.env.MISTAKE = mistake
  const servers: RealServer[] = []
  async function start(...args: Parameters<typeof createRealServer>) {
    const server = await createRealServer(...args)
    servers.push(server)
    await server.start()
    return server
  }
  try {
    return await scenario(
      (script, variables = {}) =>
        start(() => [process.execPath, join(import.meta.dirname, '..', script)], variables),
      (...flags) =>
        start((port) => ['redis-server', '--bind', '127.0.0.1', '--port', `${port}`, ...flags], {}),
    )
  } finally {
    delete process.env.MISTAKE
    for (const server of servers) await server.remove()
  }
}
