module.exports = Object.keys(require('./cycle-first.cjs'))
