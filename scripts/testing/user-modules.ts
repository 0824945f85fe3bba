/** Files as people write them in TypeScript and JavaScript projects. Node.js by itself refuses most of them somewhere. */

/** `rules.ts` exports `sum`, which is 21 if every file has loaded. */
export const modules = {
  'rules.ts': `import { Role, Vote } from './types'
import { two } from './lib/two.js'
import { three } from './lib'
import { four } from './four.js'
import five from './five.cjs'
import { six } from './six.js'

namespace Shapes {
  export interface Counted { count: number }
}
class Tally implements Shapes.Counted {
  constructor(readonly count: number) {}
}
const vote: Vote = { role: Role.Leader }
export const sum = new Tally(vote.role).count + two + three + four + five + six
`,
  'types.ts':
    '\ufeffexport enum Role { Follower, Leader }\r\nexport interface Vote { role: Role }\r\n',
  'lib/two.ts': 'export const two: number = 2',
  'lib/index.ts': 'export const three = 3 as const',
  'four.js': 'export const four = 4',
  'five.cjs': "module.exports = require.cache && require('./lib/five').five",
  'lib/five.ts': "import { two } from './two'\nexport const five: number = two + 3",
  'six.js': "exports.six = require('./lib/six.cts')",
  'lib/six.cts': 'const six: number = 6\nmodule.exports = six',
}

/** Fails to load unless all modules work. */
export const importOfModules = `import { sum } from './rules'
if (sum !== 21) throw new Error(\`the sum is \${sum}\`)
`
