exports.early = true
exports.seen = require('./cycle-second.cjs')
exports.late = true
