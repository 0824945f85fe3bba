import { otherProtocols, testDeclaredAxes } from './testing/declared-axes.ts'

testDeclaredAxes(otherProtocols)
