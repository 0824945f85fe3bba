import { expect, test } from 'vitest'
import { expectHeld, expectViolated, testSystem, unwrapped } from './testing/run.ts'

/** Every report lists the roles, so the name counts only near the word `start`. The file's name has that word too. */
const namesMailer = /mailer.{0,100}(?<!-)\bstart\b|(?<!-)\bstart\b.{0,100}mailer/

test.for(['worker', 'client-inside'])(
  'a start function that never returns holds, and the report names its host: %s',
  async (VARIANT) => {
    const result = await testSystem('endless-start', { VARIANT })
    expectHeld(result)
    expect(unwrapped(result.stdout)).toMatch(namesMailer)
  },
)

test.for(['rejects', 'rejects-with-client-inside'])(
  'a start function that rejects after 15 s is an uncaught exception: %s',
  async (VARIANT) => {
    expectViolated(await testSystem('endless-start', { VARIANT }), 'the main loop has failed')
  },
)
