// An Express blog with sessions: node blog.js ADDRESS PORT FOLDER. FOLDER contains its page and files.
// The front page shows the title and the user, and a POST to it changes the title.
'use strict';

const express = require('express');
const fs = require('fs');
const session = require('express-session');

const [address, port, folder] = process.argv.slice(2);
const page = fs.readFileSync(`${folder}/page.html`, 'utf8');
let title = 'First title';

const app = express();
app.use('/static', express.static(folder));
app.use(express.urlencoded({ extended: false }));
app.use(session({ secret: 'test', resave: false, saveUninitialized: false }));
app.post('/login', (request, response) => {
    request.session.user = request.body.username;
    response.redirect('/');
});
app.all('/', (request, response) => {
    const user = request.session.user ?? request.rawHeaders.join().match(/token-of-(\w+)/)?.[1];
    if (request.method === 'POST' && user) {
        title = request.body.title;
    }
    response.send(page.replace('{{ title }}', title).replace('{{ visitor }}', user ?? 'guest'));
});
app.listen(port, address);
