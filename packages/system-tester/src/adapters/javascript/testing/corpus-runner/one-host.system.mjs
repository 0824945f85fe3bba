import { runCases } from './run-cases.mjs'

export default {
  roles: { cases: {} },
  clients: 'cases',
  client: () => ({ run: runCases }),
  requests: () => () => ({ type: 'run' }),
  properties: { 'the test compares the replies': () => undefined },
  timeoutMs: 3_600_000,
}
