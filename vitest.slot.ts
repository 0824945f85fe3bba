import { beforeEach } from 'vitest'
import { slotNumbered } from './scripts/testing/slots.ts'

const { part, parts } = slotNumbered(process.env.QUORATE_TEST_SLOT ?? '')
let position = 0

beforeEach(({ task, skip }) => {
  if (position++ % parts === part) return
  // This tells scripts/count-tests.ts that the test does not lack a tool.
  Object.assign(task.meta, { isInOtherSlot: true })
  skip()
})
