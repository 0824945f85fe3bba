/** Import this before the command `quorate` to use the command as a driver. */
import { writeSync } from 'node:fs'
import { enableCompileCache } from 'node:module'
import { costSoFar } from '../measurement.ts'

// As `bin/quorate.js` does.
const { directory } = enableCompileCache()
if (directory !== undefined) process.env.NODE_COMPILE_CACHE ??= directory

process.on('exit', () => writeSync(1, `${JSON.stringify(costSoFar())}\n`))
