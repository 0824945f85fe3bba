import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Conditions } from './execution.ts'

test('the condition stack behaves like a list of booleans', () => {
  const step = fc.constantFrom('enter taken', 'enter skipped', 'toggle', 'leave')
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const conditions = new Conditions()
      const list: boolean[] = []
      for (const each of steps) {
        if (each.startsWith('enter')) {
          conditions.enter(each === 'enter taken')
          list.push(each === 'enter taken')
        } else if (list.length > 0) {
          const last = list.pop()
          if (each === 'toggle') list.push(!last)
          if (each === 'toggle') conditions.toggle()
          else conditions.leave()
        }
        expect(conditions.allTaken).toBe(list.every(Boolean))
        expect(conditions.depth).toBe(list.length)
      }
    }),
  )
})
