// Empty as the stock mdbook copies it. `kvorum book build` puts the engine beside the pages, and says so here.
