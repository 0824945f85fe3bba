import { test } from 'vitest'
import { expectToFind, expectToHold, has } from './testing/library-examples.ts'

/** The first test also downloads and compiles the libraries. */
const timeout = 900_000

test.runIf(has('go')).for(['etcd-raft', 'hashicorp-raft'])(
  'the node around %s holds under an operator’s requests (needs go)',
  { timeout },
  (name) => expectToHold(`go/${name}`),
)

test.runIf(has('go'))(
  'the search finds no-fsync around etcd’s library (needs go)',
  { timeout },
  () => expectToFind('no-fsync', 1),
)
