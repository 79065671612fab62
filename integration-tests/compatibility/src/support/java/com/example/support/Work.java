package com.example.support;

import org.springframework.beans.factory.annotation.Autowired;

/** A base class for the beans of a program. */
public abstract class Work {

    @Autowired
    protected Journal journal;

    @Autowired
    protected Pauses pauses;
}
