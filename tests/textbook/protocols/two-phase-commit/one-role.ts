// A role states what the default model implies: one of three nodes may stay down. The protocol blocks just the same.
import { defineProtocol } from 'quorate'
import { declaration } from './two-phase-commit.ts'

export default defineProtocol({
  ...declaration,
  name: 'two-phase-commit-one-role',
  roles: { site: { count: 3, maxFaulty: 1 } },
})
