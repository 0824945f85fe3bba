import { createRealServer, type RealServer } from './real-server.ts'

/** Starts a script, whose path is relative to `bench/mistakes`, with these additional variables. */
export type Launch = (script: string, variables?: object) => Promise<RealServer>

/** Provokes one mistake on real Node.js. Returns the wrong behaviour, or undefined if the behaviour was right. */
export type Scenario = (launch: Launch) => Promise<string | undefined>

export async function runScenario(scenario: Scenario, mistake = ''): Promise<string | undefined> {
  // The clients run in this process, and the servers inherit the variable.
  process.env.MISTAKE = mistake
  const servers: RealServer[] = []
  try {
    return await scenario(async (script, variables = {}) => {
      const server = await createRealServer(script, variables)
      servers.push(server)
      await server.start()
      return server
    })
  } finally {
    delete process.env.MISTAKE
    for (const server of servers) await server.remove()
  }
}
