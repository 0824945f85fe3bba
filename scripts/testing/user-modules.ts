/** Files as people write them in TypeScript and JavaScript projects. Node.js by itself refuses most of them somewhere. */

/** `rules.ts` exports `sum`, which is 36 if every file has loaded. */
export const modules = {
  'rules.ts': `import { Role, Vote } from './types'
import { two } from './lib/two.js'
import { three } from './lib'
import { four } from './four.js'
import five from './five.cjs'
import { six } from './six.js'
import seven from './seven.json'
import eight from 'numbers/eight'

namespace Shapes {
  export interface Counted { count: number }
}
class Tally implements Shapes.Counted {
  constructor(readonly count: number) {}
}
const vote: Vote = { role: Role.Leader }
export const sum = new Tally(vote.role).count + two + three + four + five + six + seven + eight
`,
  'types.ts':
    '\ufeffexport enum Role { Follower, Leader }\r\nexport interface Vote { role: Role }\r\n',
  'lib/two.ts': 'export const two: number = 2',
  'lib/index.ts': 'export const three = 3 as const',
  'four.js': 'export const four = 4',
  'five.cjs': "module.exports = require.cache && require('./lib/five').five",
  'lib/five.ts': "import { two } from './two'\nexport const five: number = two + 3",
  'six.js': "exports.six = require('./lib/six.cts')",
  'seven.json': '7',
  'node_modules/numbers/eight.js': 'module.exports = 8',
  'lib/six.cts': 'const six: number = 6\nmodule.exports = six',
}

/** Fails to load unless all modules work. */
export const importOfModules = `import { sum } from './rules'
if (sum !== 36) throw new Error(\`the sum is \${sum}\`)
`
