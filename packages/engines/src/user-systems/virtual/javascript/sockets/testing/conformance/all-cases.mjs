import { httpCases } from './http-cases.mjs'
import { netCases } from './net-cases.mjs'
import { tlsCases } from './tls-cases.mjs'
import { webSocketCases } from './websocket-cases.mjs'

/**
 * Runs each case, and returns what its client and its server have logged.
 * @param pem a key and a certificate; without them, TLS is left out
 */
export async function transcripts(pem) {
  const cases = { ...netCases, ...httpCases, ...webSocketCases, ...(pem && tlsCases(pem)) }
  const results = {}
  for (const [name, run] of Object.entries(cases)) {
    const [client, server] = [[], []]
    const writerOf = (lines) => (line) => void lines.push(String(line))
    await run({ client: writerOf(client), server: writerOf(server) })
    results[name] = { client: client.join('; '), server: server.join('; ') }
  }
  return results
}
